import { type CodedProblem, codedProblem, type EtcdSpec, type HostSpec } from "../../config";
import { finalStage, hostFlags } from "../../manifests";
import type { ArgumentEdit, InstalledEtcd } from "../ports";

/** The arguments of `EtcdHosts`, as the program has them. */
export type Program = Record<string, unknown>;

/** A member to be adopted, and what the program would make of it. */
export interface Candidate {
  spec: EtcdSpec;
  ordinal: number;
  etcd: InstalledEtcd;
  /** All members that are not adopted yet. */
  all: InstalledEtcd[];
  /** Absent while the update runs: its preview has judged what only the arguments can tell. */
  program: Program | undefined;
  /** The CAs that the program passes as `ca`, PEM. Absent if the program creates its CA, or they are not known. */
  ca: string | undefined;
  /** Whether the program issues the certificates. */
  issues: boolean;
  /** The peer URLs in the member list, if that could be read. */
  registered: string[] | undefined;
}

/** Something that the adoption would change in one member, and that the program does not ask for. */
export interface Difference {
  /** Its name in `acceptChanges`. */
  name: string;
  /** The argument that it concerns, and that argument's value. */
  path: string;
  value?: unknown;
  /** Continues a sentence that begins with the member's name. It must not quote a value that may be a secret. */
  what: string;
  /** The arguments that would prevent it, if there are any. */
  keep?: Keep | undefined;
  /** How to prevent it if no argument can. */
  byHand?: string | undefined;
  /** Set if it cannot be accepted. */
  mustStay?: boolean;
}

export interface Keep {
  fix: string;
  edits: ArgumentEdit[];
  /** For an argument that applies to all hosts: a member's present value, which must be the same everywhere. */
  presentOn?: (etcd: InstalledEtcd) => string;
}

/** Compares one aspect of a running member with the program. */
export type Comparison = (member: Candidate) => Iterable<Difference>;

export const ONE_AT_A_TIME = "On one host at a time";
export const RESTART = "restart etcd, and wait until `etcdctl endpoint health` succeeds";

export function placeOf({ spec, ordinal }: Candidate): HostSpec {
  return spec.hosts!.members[ordinal]!;
}

/** The flags that the member will have. */
export function nextFlags({ spec, ordinal }: Candidate): Record<string, string> {
  return hostFlags(spec, ordinal, { stage: finalStage(spec), trustRevision: undefined });
}

/** Whether the program sets this argument itself, rather than leaving it to a default. */
export function isSet({ program }: Candidate, ...path: (string | number)[]): boolean {
  return program === undefined || argumentAt(program, path) != null;
}

export function argumentAt(program: Program | undefined, path: (string | number)[]): unknown {
  return path.reduce<unknown>((node, key) => (node as Program | undefined)?.[key], program);
}

/** Keeps a value with one argument. */
export function setting(path: ArgumentEdit[0], value: unknown, presentOn?: Keep["presentOn"]): Keep {
  const fix = `Set it to ${JSON.stringify(value)}`;
  return { fix, edits: [[path, value, "instead"]], ...(presentOn && { presentOn }) };
}

/** A problem with what the hosts have. */
export function mismatch(path: string, value: unknown, rule: string, fix: string): CodedProblem {
  return codedProblem("ETCD_HOST_MISMATCH", path, value, rule, fix);
}
