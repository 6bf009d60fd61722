/** systemd's numbers for what it logs about a service. */
const MESSAGES = {
  "39f53479d3a045ac8e11786248231fbf": "serving",
  "7d4958e842da4a758f6c1cdc7b36dcc5": "starting",
  de5b426a63be47a7b6ac3eaac82e2f6f: "stopping",
  "98e322203f7a4ed290d09fe03c09fe15": "ended",
} as const;

/** A change of a member's service, as systemd has logged it. */
export interface ServiceEvent {
  /** In milliseconds since 1970. */
  at: number;
  /** etcd reports to systemd when it serves requests. */
  what: (typeof MESSAGES)[keyof typeof MESSAGES];
}

/** Prints the events of a service as JSON. The log must be persistent, or it ends with the machine. */
export const LOG = `journalctl --quiet --output=json --output-fields=MESSAGE_ID UNIT=etcd.service`;

export function eventsIn(log: string): ServiceEvent[] {
  const entries = log
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => JSON.parse(line) as { MESSAGE_ID?: keyof typeof MESSAGES; __REALTIME_TIMESTAMP: string });
  return entries.flatMap(({ MESSAGE_ID, __REALTIME_TIMESTAMP }) => {
    const what = MESSAGE_ID && MESSAGES[MESSAGE_ID];
    return what ? [{ at: Number(__REALTIME_TIMESTAMP) / 1000, what }] : [];
  });
}

/** How often a member has begun to serve. */
export function starts(events: ServiceEvent[]): number {
  return events.filter(({ what }) => what === "serving").length;
}

/**
 * Whether two members were down at the same time. `members`: the events of each, beginning while it serves. systemd logs
 * no end of a service in a power cut; such a member counts as down from its next start.
 */
export function twoDown(members: ServiceEvent[][]): boolean {
  const changes = members.flatMap((events, member) => events.map((event) => ({ ...event, member })));
  const down = new Set<number>();
  for (const { member, what } of changes.sort((a, b) => a.at - b.at)) {
    if (what === "serving") down.delete(member);
    else down.add(member);
    if (down.size > 1) return true;
  }
  return false;
}
