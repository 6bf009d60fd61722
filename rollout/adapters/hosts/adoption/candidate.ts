import { codedProblem, type EtcdSpec, type HostSpec } from "../../../../config";
import { finalStage, hostFlags } from "../../../../manifests";
import type { ArgumentEdit, TakeoverProblem } from "../../../ports";
import type { RunningEtcd } from "./running";

/** A member that is to be taken over, and the spec for it. */
export interface Candidate {
  spec: EtcdSpec;
  ordinal: number;
  etcd: RunningEtcd;
  /** Whether its host has no program at the spec's path. */
  lacksBinary?: boolean | undefined;
  /** Whether it has other CAs for peers than for clients. */
  hasTwoCas?: boolean | undefined;
  /** Whether its client port admits neither of its own certificates, which updates would show. */
  refusesUpdates?: boolean | undefined;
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
): TakeoverProblem {
  return { ...codedProblem("ETCD_HOST_MISMATCH", path, value, rule, fix), edits };
}
