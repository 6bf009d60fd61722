import { existsSync, readdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { buildSync, type Metafile } from "esbuild";

/**
 * Every preview loads these two entry points, in two processes and one after the other. As hundreds of files they would take
 * several times as long.
 */
const ENTRY_POINTS: Record<string, string> = {
  components: "components/index.ts",
  providers: "components/providers/index.ts",
};

/** Libraries that every preview needs. Those that use the network stay outside, so that users can update them. */
const INSIDE = ["@peculiar/asn1-schema", "@peculiar/asn1-x509", "cdk8s", "constructs", "yaml", "zod"];

const { dependencies } = JSON.parse(readFileSync("package.json", "utf8")) as { dependencies: Record<string, string> };

const { outputFiles, metafile } = buildSync({
  entryPoints: ENTRY_POINTS,
  bundle: true,
  external: Object.keys(dependencies).filter((name) => !INSIDE.includes(name)),
  platform: "node",
  target: "node22",
  // Code from a cache cannot call `import()`.
  supported: { "dynamic-import": false },
  outdir: "dist",
  outExtension: { ".js": ".bundle.cjs" },
  metafile: true,
  write: false,
});

for (const { path, text } of outputFiles) replace(path, text);
for (const name of Object.keys(ENTRY_POINTS)) replace(`dist/${name}.cjs`, entryPoint(`./${name}.bundle.cjs`));
replace("dist/bundle-licenses.txt", licenses(metafile));

/** Node finds the names for `import` by the form of the last line. */
function entryPoint(bundle: string): string {
  return `require("./components/code-cache.js").preload(require.resolve("${bundle}"));
module.exports = require("${bundle}");
`;
}

function licenses({ inputs }: Metafile): string {
  const folders = new Set(Object.keys(inputs).flatMap((file) => /.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(file) ?? []));
  const texts = [...folders].sort().flatMap((folder) => {
    const files = readdirSync(folder).filter((name) => /^(licen[cs]e|notice)/i.test(name));
    if (files.length === 0) throw new Error(`${folder} is in a bundle, but has no license file`);
    return files.map((name) => `${join(folder, name)}\n\n${readFileSync(join(folder, name), "utf8")}`);
  });
  return texts.join("\n\n");
}

/** An update may be loading the file during a build. */
function replace(path: string, text: string): void {
  if (existsSync(path) && readFileSync(path, "utf8") === text) return;
  writeFileSync(`${path}.part`, text);
  renameSync(`${path}.part`, path);
}
