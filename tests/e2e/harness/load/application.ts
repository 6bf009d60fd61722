/** A line in the log of `etcd-writer hold`. */
export interface HolderRecord {
  at: number;
  /** The member that the holder renews through, or `election`. */
  holder: string;
  what: string;
  detail?: string;
  /** Of the watched key; absent while that does not exist. */
  version?: number;
}

export interface WatchResult {
  holder: string;
  events: number;
  /** Versions that did not arrive in their turn. */
  missed: number[];
  /** Versions that arrived again, or after a later one. */
  repeated: number[];
  /** Whether the holder could read at the end which event is the last. */
  isComplete: boolean;
}

/** What the holders of leases and watches have noticed. */
export interface ApplicationResult {
  lostLeases: HolderRecord[];
  lostLeaderships: HolderRecord[];
  watches: WatchResult[];
}

export function judgeApplication(records: HolderRecord[]): ApplicationResult {
  const holders = [...new Set(records.map(({ holder }) => holder))].sort();
  return {
    lostLeases: records.filter(({ what }) => what === "lost lease"),
    lostLeaderships: records.filter(({ what }) => what === "lost leadership"),
    watches: holders.map((holder) => judgeWatch(holder, records)),
  };
}

function judgeWatch(holder: string, records: HolderRecord[]): WatchResult {
  const versions = (what: string): number[] =>
    records.filter((each) => each.holder === holder && each.what === what).map(({ version = 0 }) => version);
  const events = versions("event");
  const last = versions("last version").at(-1);
  const missed: number[] = [];
  const repeated: number[] = [];
  let next = (versions("first version")[0] ?? 0) + 1;
  for (const version of events) {
    while (next < version) missed.push(next++);
    if (version === next) next++;
    else repeated.push(version);
  }
  while (next <= (last ?? 0)) missed.push(next++);
  return { holder, events: events.length, missed, repeated, isComplete: last !== undefined };
}

/** How many holders have had their lease renewed. */
export function renewingHolders(records: HolderRecord[]): number {
  return new Set(records.filter(({ what }) => what === "renewed").map(({ holder }) => holder)).size;
}
