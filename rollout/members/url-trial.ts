import type { Cluster } from "../cluster";
import type { LivePod } from "../ports";
import { waitOut } from "./ages";
import type { Voter } from "./health";

/*
 * When a member is registered, even under the URLs that it had, each peer begins to probe it afresh: with the first URL after
 * 4 s, and with the next one after 8 s. It adds the round trip to a metric every 5 s, and adds 0 until a probe has succeeded.
 */
const REPORT_MS = 5000;

export interface Registration extends Voter {
  /** Just before the call, by the monotonic clock. */
  at: number;
}

/** Open connections stay as they are. `pods`: those through which the call may go. */
export async function register(cluster: Cluster, pods: LivePod[], voter: Voter, urls: string[]): Promise<Registration> {
  const at = cluster.ports.clock.monotonic();
  await cluster.setPeerUrls(pods, voter.id, urls);
  return { ...voter, at };
}

export interface Dial {
  from: Voter;
  to: Registration;
}

/**
 * Right after registrations: who has not reached whom under the first URL, with all of etcd's checks of a peer.
 * `orSecond`: the second URL counts, too. Its probe is late if that of the first has timed out.
 */
export async function failedDials(
  cluster: Cluster,
  diallers: Voter[],
  registered: Registration[],
  orSecond = false,
): Promise<Dial[]> {
  const { clock } = cluster.ports;
  const read = async (): Promise<(dial: Dial) => number> => {
    const [, ...sums] = await Promise.all([
      cluster.platform.keepAlive(),
      ...diallers.map(({ pod }) => cluster.roundTrips(pod)),
    ]);
    return ({ from, to }) => sums[diallers.indexOf(from)]![to.id] ?? 0;
  };
  // By then, every member has ended its former probes.
  await clock.sleep(500);
  const before = await read();
  await waitOut(cluster, registered[0]!.at + REPORT_MS - clock.monotonic());
  const isInTime = ({ to }: Dial): boolean => clock.monotonic() < to.at + (orSecond ? 4 : 2) * REPORT_MS;
  let open = registered.flatMap((to) => diallers.filter(({ id }) => id !== to.id).map((from) => ({ from, to })));
  while (open.some(isInTime)) {
    await clock.sleep(400);
    const now = await read();
    open = open.filter((dial) => !(isInTime(dial) && now(dial) > before(dial)));
  }
  return open;
}
