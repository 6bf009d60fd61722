import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { cliProgram } from "./cli-command";

/** A resource in the output of `pulumi stack export`. */
export interface StateEntry {
  urn: string;
  id?: string;
  custom?: boolean;
  external?: boolean;
  /** Pending deletion: it was replaced, and the next successful update deletes it. */
  delete?: boolean;
  /** It was deleted, and its replacement has not been created yet. */
  pendingReplacement?: boolean;
  protect?: boolean;
  retainOnDelete?: boolean;
  parent?: string;
  dependencies?: string[];
  ignoreChanges?: string[];
  /** Secrets stay encrypted. */
  outputs?: Record<string, unknown>;
}

export interface ExportedState {
  /** The name under which the CLI has found the stack. */
  stack: string;
  entries: StateEntry[];
}

const TIMEOUT_MS = 60_000;

/**
 * The stack's state, or undefined if it cannot be read. It runs the CLI, because the state that a program can read
 * omits resources that are pending deletion. `stack`: organization, project and stack.
 */
export async function exportState(stack: string): Promise<ExportedState | undefined> {
  // Backends with Pulumi's legacy layout know a stack only by its short name.
  for (const name of [stack, stack.split("/").at(-1)!]) {
    const entries = await entriesOf(name);
    if (entries) return { stack: name, entries };
  }
  return undefined;
}

async function entriesOf(stack: string): Promise<StateEntry[] | undefined> {
  const args = ["stack", "export", "--stack", stack, "--non-interactive"];
  const env = { ...process.env, PULUMI_SKIP_UPDATE_CHECK: "true" };
  return promisify(execFile)(cliProgram(), args, { env, timeout: TIMEOUT_MS, maxBuffer: Number.POSITIVE_INFINITY })
    .then(({ stdout }) => JSON.parse(stdout).deployment.resources)
    .catch(() => undefined);
}
