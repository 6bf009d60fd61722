import { globSync, readFileSync } from "node:fs";
import { basename, dirname, relative, resolve, sep } from "node:path";
import { parseDocument } from "yaml";
import { ConfigError, type EtcdSpec, problem } from "../config";

const FILES = "{,*/,*/*/,*/*/*/,*/*/*/*/}{kustomization.yaml,kustomization.yml,Kustomization}";
const RENAMING = ["namePrefix", "nameSuffix"] as const;

/** Why the objects must keep their names, and what to do instead. */
export const RENAMED = {
  why: "the members find each other by the names in the lock file, and cannot start under others",
  fix: "Apply the objects of etcd without `namePrefix` and `nameSuffix`, for example from a kustomization of their own. To name a new cluster, use its config",
};

type Kustomization = Partial<Record<(typeof RENAMING)[number] | "resources" | "bases" | "components", unknown>>;

/**
 * Throws `ConfigError` if a kustomization in the project renames the workload. `isOurs` says whether a file in `folder`
 * has it. The pipeline applies a new cluster before any update runs, so only this check precedes its members.
 */
export function refuseRenaming(folder: string, isOurs: (file: string) => boolean): void {
  const project = process.cwd();
  if (relative(project, folder).split(sep)[0] === "..") return;
  const files = globSync(FILES, { cwd: project, exclude: (path) => basename(path) === "node_modules" });
  const all = new Map(files.map((file) => [resolve(project, dirname(file)), read(resolve(project, file))]));
  const includes = (path: string, seen: string[] = []): boolean => {
    const found = all.get(path);
    if (!found) return dirname(path) === resolve(folder) && isOurs(basename(path));
    const entries = [found.resources, found.bases, found.components].flat().filter((each) => typeof each === "string");
    return !seen.includes(path) && entries.some((each) => includes(resolve(path, each), [...seen, path]));
  };
  for (const file of files) {
    const path = resolve(project, dirname(file));
    const key = RENAMING.find((each) => all.get(path)![each]);
    if (key && includes(path))
      throw new ConfigError([
        problem("name", undefined, `is changed by ${key} in ${file}, but ${RENAMED.why}`, RENAMED.fix),
      ]);
  }
}

/** The name that cdk8s gives the workload's own file, without an extension. */
export function workloadFile({ workload, name }: EtcdSpec): string {
  return `${workload.kind}.${name}`;
}

/** Kustomize itself reports a file that cannot be read. */
function read(path: string): Kustomization {
  try {
    return { ...parseDocument(readFileSync(path, "utf8")).toJS() };
  } catch {
    return {};
  }
}
