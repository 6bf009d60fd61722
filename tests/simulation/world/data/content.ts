import type { Minor } from "../../../../config";
import type { Accounts } from "../../../../engine/ports";

/** What a volume or a snapshot holds. */
export interface Content {
  /** How many acknowledged writes of each era it has. Every restore and recovery begins an era. */
  history: Record<number, number>;
  revision: number;
  /** The index of its last log entry. */
  applied?: number | undefined;
  /** Bytes of the present keys, and bytes that a compaction and a defragmentation would free. */
  size: number;
  waste: number;
  /** The oldest release that opens it. */
  storage: Minor;
  accounts: Accounts;
  passwords: Record<string, string | undefined>;
  alarms: string[];
  damaged?: boolean | undefined;
  /** The snapshot or claim of which it is a copy that no client has written to. */
  origin?: string | undefined;
}

/** The data of a cluster that this world has never seen. */
export function foreignContent(fields: Partial<Content> = {}): Content {
  const accounts = { on: false, users: {}, roles: {} };
  const small = { revision: 2, size: 20_480, waste: 0 };
  return { history: {}, ...small, storage: "3.5", accounts, passwords: {}, alarms: [], ...fields };
}
