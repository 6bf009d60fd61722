import type { LivePod } from "../ports";
import type { HealthCheck } from "./health-check";
import { missingLinksOf } from "./links";

/** MoveLeader succeeds quickly or never. Proposals wait for at most this time. */
const DEADLINE_MS = 4000;

/**
 * Hands the leadership to a voter that is connected to every voter that is up. A proposal in flight may be dropped.
 *
 * @param pod The leader's, if the health check does not ask it.
 * @returns What there is to wait for; undefined if the member does not lead any more.
 */
export async function moveLeader(
  health: HealthCheck,
  { member, heir }: { member: string; heir: string },
  pod?: LivePod,
): Promise<string | undefined> {
  const { cluster } = health;
  const verdict = await health.ask();
  if (typeof verdict === "string") return verdict;
  if ((verdict.leader ?? member) !== member) return undefined;
  const [from, to] = [member, heir].map((name) => verdict.voters?.find((voter) => voter.pod.name === name));
  const leader = pod ?? from?.pod;
  if (!leader || !to) return `${heir} cannot take over`;
  const missing = await missingLinksOf(cluster, verdict, heir);
  health.forget();
  if (missing) return missing;
  await cluster.ports.etcd.moveLeader(await cluster.address(leader), to.id, DEADLINE_MS);
  return undefined;
}
