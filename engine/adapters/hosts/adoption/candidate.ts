import { codedProblem, type EtcdSpec, type HostSpec } from "../../../../config";
import { finalStage, hostFlags } from "../../../../manifests";
import type { AdoptionProblem, ArgumentEdit } from "../../../ports";
import type { RunningEtcd } from "./running";

/** A member to be adopted, and its spec. */
export interface Candidate {
  spec: EtcdSpec;
  ordinal: number;
  etcd: RunningEtcd;
  /** Whether the member's host has no binary at the spec's path. */
  lacksBinary?: boolean | undefined;
  /** Whether the member trusts different CAs for peers and for clients. */
  hasTwoCas?: boolean | undefined;
  /** Whether the member's client port accepts neither of its own certificates, which are what an update would present. */
  refusesUpdates?: boolean | undefined;
  access?: UserAccess | undefined;
}

/** What would keep the spec's user from running the member. */
export interface UserAccess {
  /** A parent of the data directory, the binary or a parent of it, that belongs to another user and is closed to others. */
  closedPath: string | undefined;
  lacksGroup: boolean;
}

export function hostOfCandidate({ spec, ordinal }: Candidate): HostSpec {
  return spec.hosts!.members[ordinal]!;
}

export function nameOf(member: Candidate): string {
  return hostOfCandidate(member).name;
}

/** The flags that the member will have. */
export function nextFlags({ spec, ordinal }: Candidate, trustRevision?: string): Record<string, string> {
  return hostFlags(spec, ordinal, { stage: finalStage(spec), trustRevision });
}

/** A difference between the running member and the program. */
export function mismatch(
  path: string,
  value: unknown,
  rule: string,
  fix: string,
  ...edits: ArgumentEdit[]
): AdoptionProblem {
  return { ...codedProblem("ETCD_HOST_MISMATCH", path, value, rule, fix), edits };
}
