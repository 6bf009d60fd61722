import { type CodedProblem, type FailureCode, keyName, peerUrl, type Scheme } from "../../config";
import { type Cluster, CORRUPT, lastingProblem, observe, Refusal } from "../cluster";
import { fixedByRestart, hasLostData, waitsForCertificate, waitsForConfigMap } from "../data";
import { type ClusterHealth, NO_SPACE, readHealth, remedyAmong, splitAdvice } from "../members";
import { isFailing } from "./down";
import { memberStates } from "./member-states";
import { isCutOff } from "./next-step";

/**
 * Refuses an update in the preview if it could not start. Ignores problems that clear up within a few seconds.
 * `leaving` lists the members that leave the cluster, and is set only if no member restarts; the first of them may be
 * down. `tolerated` lists the alarms that the update itself clears.
 */
export async function refuseUnhealthy(cluster: Cluster, leaving?: string[], tolerated: string[] = []): Promise<void> {
  const verdict = await lastingProblem(cluster.ports.clock, () => whyUnhealthy(cluster, leaving, tolerated));
  if (!verdict) return;
  const problem = unhealthy(cluster, verdict);
  const advice = problem.code === "ETCD_QUORUM_AT_RISK" && (await splitAdvice(cluster));
  throw new Refusal([advice ? { ...problem, fix: `${problem.fix}. ${advice}` } : problem]);
}

/** Why the cluster is not healthy; undefined if it is, or if the update itself heals it. */
async function whyUnhealthy(
  cluster: Cluster,
  leaving: string[] | undefined,
  tolerated: string[],
): Promise<ClusterHealth | undefined> {
  const { spec } = cluster;
  const latest = await observe(cluster);
  const down = memberStates(spec, latest).filter(({ ready }) => !ready);
  const target = { peerUrl: (ordinal: number, scheme: Scheme) => peerUrl(spec, ordinal, scheme) };
  // Members that are merely registered under the wrong URL are fine: the update fixes their registration before it runs
  // the health check.
  if (down.length > 0 && down.every((member) => isCutOff(member, target))) return undefined;
  if (await waitsForConfigMap(cluster, latest.pods)) return undefined;
  if (await waitsForCertificate(cluster, latest.pods)) return undefined;
  // If one member is down, the update may be what fixes it.
  const exempt = leaving ? down.find(({ name }) => name === leaving[0])?.name : await fixedByRestart(cluster, down);
  const verdict = await readHealth(cluster, exempt, tolerated);
  return verdict.isHealthy ? undefined : verdict;
}

function unhealthy(cluster: Cluster, verdict: ClusterHealth): CodedProblem {
  return {
    code: codeFor(cluster, verdict),
    path: "etcd:name",
    value: cluster.spec.name,
    rule: `${verdict.reasons.join("; ")}. Members cannot be restarted, defragmented, added or removed while the cluster is not healthy`,
    fix: fixFor(cluster, verdict),
  };
}

function codeFor(cluster: Cluster, { reasons, alarms = [], seen }: ClusterHealth): FailureCode {
  if (reasons.length === 1 && alarms.includes(NO_SPACE)) return "ETCD_DATABASE_FULL";
  if (alarms.includes(CORRUPT)) return "ETCD_DATA_CORRUPT";
  return seen?.pods.some(hasLostData) ? cluster.platform.lostDataCode : "ETCD_QUORUM_AT_RISK";
}

function fixFor(cluster: Cluster, { reasons, alarms = [], seen }: ClusterHealth): string {
  if (reasons.length === 1 && alarms.includes(NO_SPACE))
    return `Set ${keyName("maintenance.defragment")} to a new value, or raise ${keyName("settings.quota")}. The rest of the update then goes ahead`;
  if (alarms.includes(CORRUPT)) return "Do that first, then run this update again";
  if (!cluster.spec.tls && seen?.pods.some(({ missing }) => missing?.some(({ kind }) => kind === "Secret")))
    return `Members still need their certificates while TLS is being removed. Update with ${keyName("tls")} as before, which writes the missing Secret again, and then remove ${keyName("tls")}`;
  const failures = seen?.pods.filter(isFailing).map(({ failure }) => failure!) ?? [];
  if (failures.length > 0)
    return `${remedyAmong(cluster, failures, seen!.workload)}. If you correct the config, the next update starts by restarting the failed members with it`;
  return `Fix these members first (${cluster.platform.words.inspection}), then run the update again`;
}
