import { readdirSync, readFileSync } from "node:fs";
import { join, relative, sep } from "node:path";

type Properties = Record<string, unknown>;

/** A resource in a state, with the fields that matter for the next update. */
export interface RecordedResource {
  urn: string;
  type: string;
  custom: boolean;
  id?: string;
  inputs?: Properties;
  outputs?: Properties;
  parent?: string;
  dependencies?: string[];
  propertyDependencies?: Record<string, string[]>;
  provider?: string;
  protect?: boolean;
  replacementTrigger?: unknown;
}

/** A file in the folder `states`. */
export interface RecordedState {
  /** The commit and the versions with which the state was recorded. */
  recordedWith: Record<string, string>;
  /** The stack config by key. */
  config: Record<string, unknown>;
  resources: RecordedResource[];
}

/** Replaces every secret. */
export const SCRUBBED = "scrubbed";

/** Pulumi's mark for a secret. */
export const SECRET_KEY = "4dabf18193072939515e22adb298388d";
export const SECRET_MARK = "1b47061264138c4ac30d75fd1eb44270";

export const STATES = join(__dirname, "states");

/** In the folder of a release: a lock file that `pulumi-etcd-update` has written, and the props of its app. */
export const LOCK_FOLDER = "gitops";

/** All recorded states by path, including those in the folders of other releases. */
export function recordedStates(): [string, RecordedState][] {
  const files = readdirSync(STATES, { recursive: true, encoding: "utf8" }).filter(
    (file) => file.endsWith(".json") && !file.split(sep).includes(LOCK_FOLDER),
  );
  return files.sort().map((file) => [file.split(sep).join("/"), read(join(STATES, file))]);
}

function read(file: string): RecordedState {
  try {
    return JSON.parse(readFileSync(file, "utf8")) as RecordedState;
  } catch (error) {
    throw new Error(`${relative(STATES, file)}: ${(error as Error).message}`);
  }
}

/** The project and the stack of a state. */
export function stackOf({ resources }: RecordedState): { project: string; stack: string } {
  const [, , stack = "", , project = ""] = resources[0]!.urn.split(":");
  return { project, stack };
}
