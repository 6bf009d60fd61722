import type { EtcdSpec, HostsAccess } from "../../../config";
import type { HostsPorts } from "../../../rollout";
import type { ExportedState } from "../../state/exported";
import type { Machine } from "../../state/machines";
import type { AwaitingInputs } from "../base";

/** The hosts as one update has them. */
export interface Hosts {
  spec: EtcdSpec;
  access: HostsAccess;
  machines?: Machine[] | undefined;
}

/** What the guard reads of the inputs of HostRollout. */
export interface GuardedInputs extends AwaitingInputs, Hosts {
  owner: string;
}

/** What the guard asks. */
export interface GuardPorts {
  /** Undefined if it cannot be read. */
  state(owner: string): Promise<ExportedState | undefined>;
  /** The IP addresses of a DNS name; empty if it has none here. */
  resolve(name: string): Promise<string[]>;
  open(spec: EtcdSpec, access: HostsAccess): HostsPorts & { close(): Promise<void> };
}

export function namesOf({ hosts }: EtcdSpec): string[] {
  return hosts!.members.map(({ name }) => name);
}

/** With one or two members, the quorum needs all. */
export function canSpareOne({ replicas }: EtcdSpec): boolean {
  return replicas >= 3;
}
