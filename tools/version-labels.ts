import { readFileSync } from "node:fs";
import { join } from "node:path";
import { UserError } from "./errors.ts";

/** A version that a tool reports, and the source that it stands for. */
export interface VersionLabel {
  /** The linker's variable that gets the version. */
  variable: string;
  /** The Go module with the tool's source. */
  module: string;
  /** For a source that go.mod names by its commit: the release that has this commit. */
  commit?: { hash: string; release: string };
  /** The one label that may differ from the release of the source. docs/reference/support.md names the differences. */
  standsInFor?: string;
}

interface Labelled {
  name: string;
  variables?: Record<string, string>;
  labels?: VersionLabel[];
}

const withoutV = (version: string): string => version.replace(/^v/, "");

/** Throws if a tool would report another version than its source has, unless just this difference is declared. */
export function demandTrueLabels({ name, variables = {}, labels = [] }: Labelled, moduleFolder: string): void {
  const required = readFileSync(join(moduleFolder, "go.mod"), "utf8").split("\n");
  for (const [variable, value] of Object.entries(variables)) {
    if (!/^v?\d+\.\d+\.\d+/.test(value)) continue;
    const declared = labels.find((each) => each.variable === variable);
    if (!declared) throw new UserError(`${name} reports the version ${value}: name its source in the tool's labels`);
    const [label, release] = [withoutV(value), releaseOf(declared, required)];
    if (label === release || label === declared.standsInFor) continue;
    throw new UserError(
      `${name} would report the version ${label}, but its source ${declared.module} is ${release}. Update the source, or read what has changed in between, and declare the difference as standsInFor and in docs/reference/support.md`,
    );
  }
}

function releaseOf({ module, commit }: VersionLabel, goMod: string[]): string {
  const words = goMod.map((line) => line.trim().split(/\s+/)).find((line) => line.includes(module));
  const version = words?.[words.indexOf(module) + 1] ?? "missing in go.mod";
  return commit && version.endsWith(`-${commit.hash}`) ? commit.release : withoutV(version);
}
