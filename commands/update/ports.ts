import type { Lock } from "../../construct/lock";
import type { KubePorts, PlanReport, ReportPort } from "../../rollout";

export interface UpdatePorts extends KubePorts {
  report: ReportPort & PlanReport;
  /** The same ports for one preview, which ask each question once. */
  view?(): UpdatePorts;
}

export function viewOf(ports: UpdatePorts): UpdatePorts {
  return ports.view?.() ?? ports;
}

/** The user, and their way of applying. */
export interface Operator {
  /** Names this process in the cluster's Lease. */
  holder: string;
  /** The address of the API server, for messages. */
  server: string;
  /** Undefined if there is no lock file. Throws `LockFileError`. */
  readLock(): Lock | undefined;
  writeLock(lock: Lock): void;
  /** Has the lock file applied, or asks for that. It may end before the objects have changed. `change`: for a commit message. */
  apply(change: string): Promise<void>;
  /** Throws unless the user agrees. Returns whether they were asked. */
  confirm(): Promise<boolean>;
  /** How long one apply may take, in milliseconds. Absent: forever. */
  timeoutMs?: number | undefined;
}
