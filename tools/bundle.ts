import { existsSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { buildSync } from "esbuild";

/**
 * Every preview loads these two entry points, in two processes and one after the other. As hundreds of files they would take
 * several times as long. Dependencies stay outside, so that users can update them.
 */
const ENTRY_POINTS: Record<string, string> = {
  components: "components/index.ts",
  providers: "components/providers/index.ts",
};

const { outputFiles } = buildSync({
  entryPoints: ENTRY_POINTS,
  bundle: true,
  packages: "external",
  platform: "node",
  target: "node22",
  outdir: "dist",
  outExtension: { ".js": ".cjs" },
  write: false,
});

// An update may be loading them during a build.
for (const { path, text } of outputFiles) {
  if (existsSync(path) && readFileSync(path, "utf8") === text) continue;
  writeFileSync(`${path}.part`, text);
  renameSync(`${path}.part`, path);
}
