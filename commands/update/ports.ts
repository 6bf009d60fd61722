import type { Lock } from "../../construct/lock";
import type { access } from "../../engine/driver";

export interface UpdatePorts extends access.DriverPorts {
  /** The same ports with a fresh read cache, for one preview. */
  view?(): UpdatePorts;
}

/** The user and their pipeline for applying manifests. */
export interface Operator {
  /** Identifies this process as the holder of the cluster's Lease. */
  holder: string;
  /** The address of the API server, for messages. */
  server: string;
  /** Undefined if there is no lock file. Throws `LockFileError`. */
  readLock(): Lock | undefined;
  writeLock(lock: Lock): void;
  /**
   * Applies the lock file, or asks the user to. It may return before the objects change. `change`: for a commit
   * message.
   */
  apply(change: string): Promise<void>;
  /** Throws unless the user agrees. Returns whether they were asked. */
  confirm(): Promise<boolean>;
  /** Called when an update has done its work. `due` says when the next one is due. */
  finished?(due: string | undefined): void;
  /** How long one apply may take, in milliseconds. Absent: forever. */
  timeoutMs?: number | undefined;
}
