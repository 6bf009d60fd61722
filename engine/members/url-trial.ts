import type { Cluster } from "../cluster";
import type { LivePod } from "../ports";
import { waitOut } from "./ages";
import type { Voter } from "./health";

/*
 * When a member is registered, even under the URLs it already had, each peer starts probing it again: on the first URL
 * after 4 s, and on the next one after 8 s. Every 5 s the peer adds the round-trip time to a metric, or 0 until a probe
 * has succeeded.
 */
const REPORT_MS = 5000;

export interface Registration extends Voter {
  /** The monotonic time just before the call. */
  at: number;
}

/** Leaves open connections as they are. `pods` are the pods through which the call may be sent. */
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
 * Call this right after `register`. Returns the dials that did not reach a member at its first URL and pass all of
 * etcd's peer checks. With `orSecond` the second URL counts too; its probe comes late if the first probe timed out.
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
  // By then, every member has stopped its previous probes.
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
