import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** These have their own entry points, which no suite of a release runs. */
const NOT_IN_RELEASE = /^tests\/(bench|mutation|unit\/releases)\//;

const graphs = new Map<string, Map<string, string[]>>();

/** Each script below tests/, with the files that it names in a relative path. */
function graphOf(repository: string): Map<string, string[]> {
  if (!graphs.has(repository)) {
    const listed = execFileSync("git", ["ls-files", "-z", "tests"], { cwd: repository, encoding: "utf8" }).split("\0");
    const files = new Set(listed.filter((file) => /\.[cm]?[jt]s$/.test(file) && existsSync(join(repository, file))));
    const importsOf = (file: string): string[] =>
      [...readFileSync(join(repository, file), "utf8").matchAll(/"(\.\.?(?:\/[^"\n]*)?)"/g)]
        .map(([, path]) => join(dirname(file), path!))
        .flatMap((path) => [path, `${path}.ts`, `${path}.js`, join(path, "index.ts")])
        .filter((path) => files.has(path));
    graphs.set(repository, new Map([...files].map((file) => [file, importsOf(file)])));
  }
  return graphs.get(repository)!;
}

/**
 * The scripts below tests/ that the tests at these paths may run. A script that nothing imports is started in another
 * way, such as by a config or as a process, and so counts for every test.
 */
export function scriptsOf(repository: string, paths: string[]): Set<string> {
  const graph = graphOf(repository);
  const imported = new Set([...graph.values()].flat());
  const isEntry = (file: string): boolean =>
    file.endsWith(".test.ts")
      ? paths.some((path) => file === path || file.startsWith(`${path}/`))
      : !imported.has(file) && !NOT_IN_RELEASE.test(file);
  const reached = new Set([...graph.keys()].filter(isEntry));
  for (const file of reached) for (const next of graph.get(file)!) reached.add(next);
  return reached;
}
