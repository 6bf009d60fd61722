import { mkdirSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { cacheRoot } from "./cache.ts";

/**
 * Environment variables that simulate a machine without any caches: every cache is an empty folder below `folder`.
 * Settings for package registries and their certificates are kept.
 */
export function emptyMachine(folder: string): NodeJS.ProcessEnv {
  const home = join(folder, "home");
  const apt = join(folder, "apt");
  for (const name of [home, join(apt, "lists", "partial"), join(apt, "cache", "archives", "partial")]) {
    mkdirSync(name, { recursive: true });
  }
  const settings = join(apt, "apt.conf");
  writeFileSync(settings, `Dir::State::Lists "${apt}/lists";\nDir::Cache "${apt}/cache";\n`);
  return {
    ...without(process.env, /^(XDG_.*_HOME|GOPATH|GOBIN|PULUMI_.*|ETCD_BINARY|npm_.*|NODE_OPTIONS|JEST_WORKER_ID)$/),
    PATH: withoutFetched(process.env.PATH ?? ""),
    HOME: home,
    GOMODCACHE: join(home, "go", "pkg", "mod"),
    GOCACHE: join(home, ".cache", "go-build"),
    // By default, Go's module cache is read-only, and cannot be deleted.
    GOFLAGS: "-modcacherw",
    npm_config_cache: join(home, ".npm"),
    APT_CONFIG: settings,
  };
}

function without(variables: NodeJS.ProcessEnv, pattern: RegExp): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(variables).filter(([name]) => !pattern.test(name)));
}

/** Removes a Node that the Makefile has fetched. The machine's own stays, as do the other programs in its folder. */
function withoutFetched(path: string): string {
  return path
    .split(delimiter)
    .filter((folder) => !folder.startsWith(cacheRoot) && !folder.endsWith("node_modules/.bin"))
    .join(delimiter);
}
