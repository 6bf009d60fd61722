import type { EtcdSpec, HostsAccess } from "../../../config";
import type { HostsPorts } from "../../../engine/ports";
import type { ExportedState } from "../../state/exported";
import type { Machine } from "../../state/machines";
import type { AwaitingInputs } from "../base";

/** The hosts as of one update. */
export interface Hosts {
  spec: EtcdSpec;
  access: HostsAccess;
  machines?: Machine[] | undefined;
}

/** The inputs of HostRollout that the guard reads. */
export interface GuardedInputs extends AwaitingInputs, Hosts {
  owner: string;
}

/** The guard's access to the state, DNS and the hosts. */
export interface GuardPorts {
  /** Undefined if it cannot be read. */
  state(owner: string): Promise<ExportedState | undefined>;
  /** Resolves a DNS name to IP addresses; empty if it does not resolve from this machine. */
  resolve(name: string): Promise<string[]>;
  open(spec: EtcdSpec, access: HostsAccess): HostsPorts & { close(): Promise<void> };
}

/** With one or two members, a quorum needs every member. */
export function canSpareOne({ replicas }: EtcdSpec): boolean {
  return replicas >= 3;
}
