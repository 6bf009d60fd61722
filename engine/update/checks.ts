import { type EtcdSpec, keyName } from "../../config";
import type { Check, Part, Planning } from "../action";
import { assertAuthentication, historyProblems, lowerQuotaProblems } from "../checks";
import { type KubeObservation, type Observation, refuse } from "../cluster";
import { withAdvice } from "../data";
import { causeLines, NO_SPACE } from "../members";
import { mentionFreeSpace } from "../operations/defragment";
import { checkOldMembers, mentionOldMembers, oldMembersCause } from "../operations/migrate";
import { mentionSparedClaims } from "../operations/move";
import { mentionSpread } from "../operations/replace";
import { lostDataCause } from "../operations/restore";
import { DESTRUCTIVE, dueSource, reviewRequests } from "../requests";
import { isFailing, refuseUnhealthy } from "../restarts";
import { assertNoneComesBack, assertUsersCanSignIn } from "../users";
import { mergeTrust } from "../x509";
import { checkDiskSpace } from "./disk-space";
import { REQUEST_RULES } from "./order";
import { checkPods } from "./pods";

/** Checks of the live cluster, which run before anything is planned. */
export const CHECKS_BEFORE: Check[] = [checkOldMembers, checkMembers];

/** Checks of the finished plan, and the notes and warnings that end every preview. */
export const CHECKS_AFTER: Check[] = [
  checkPods,
  checkHealth,
  checkDiskSpace,
  mentionOutage,
  mentionKeptAuthentication,
  mentionOldMembers,
  mentionSpread,
  mentionSparedClaims,
  mentionFreeSpace,
];

export async function checkMembers(planning: Planning): Promise<Part> {
  const { observation } = await planning.live();
  refuse(historyProblems(observation, planning.cluster.spec, planning.previous));
  await assertAuthentication(observation.cluster, observation.pods, planning.previous);
  await assertNoneComesBack(observation);
  await assertUsersCanSignIn(observation, planning.previous);
  await assertQuota(observation, planning.cluster.spec, planning.previous);
  return {};
}

/**
 * Throws `Refusal` if the data does not fit a lowered quota. Both halves of an update restart members with the new
 * flags, and Pulumi checks each half right before running it, even without a preview.
 */
async function assertQuota(observation: Observation, spec: EtcdSpec, previous?: EtcdSpec): Promise<void> {
  const problems = await lowerQuotaProblems(observation, spec, previous);
  if (problems.length === 0) return;
  // A restore replaces the data, and the restore's trial run checks the size of the new data.
  const review = await reviewRequests(REQUEST_RULES, observation, { spec, previous }, DESTRUCTIVE);
  if (dueSource(review) === undefined && review.ledger.restoring?.phase === undefined) refuse(problems);
}

/** Throws `Refusal` if the plan needs healthy members, but they are unhealthy and the plan does not repair them. */
async function checkHealth(planning: Planning): Promise<Part> {
  const needing = planning.parts.filter(({ health }) => health);
  if (needing.length === 0 || planning.parts.some(({ mends }) => mends)) return {};
  const restart = needing.find(({ health }) => health?.restarts);
  const earlier = needing.slice(0, restart && needing.indexOf(restart)).map(({ health }) => health!);
  const { observation, bundle } = await planning.live();
  // The update adds CAs to the trust bundle first. Members may already serve certificates signed by those CAs.
  const pem = mergeTrust(bundle, restart && (restart.before.bundle ?? bundle))?.pem;
  const cluster = pem === undefined ? observation.cluster : observation.cluster.trusting(pem);
  const leaving = restart ? undefined : earlier.flatMap((health) => health.leaving ?? []);
  const tolerated = earlier.flatMap((health) => health.disarms ?? []);
  await refuseUnhealthy(cluster, leaving, tolerated);
  return restart ? { warnings: unreadyMemberWarnings(observation, planning.parts) } : {};
}

/** `checkHealth` tolerates one member that is down, because its restart may bring it back. */
function unreadyMemberWarnings({ cluster, pods }: Observation, parts: readonly Part[]): string[] {
  const steps = parts.flatMap((part) => part.steps ?? []);
  return pods
    .filter(({ name, ready, trouble }) => !ready && trouble && !steps.some(({ member }) => member === name))
    .map(
      (pod) =>
        `${pod.name} is down (${withAdvice(cluster, pod)}), and no other member restarts until it is back. See ${cluster.platform.words.recovery}`,
    );
}

/** Reports an existing outage. The update itself locks nobody out, so the plan would otherwise say clients are fine. */
export async function mentionOutage(planning: Planning): Promise<Part> {
  const { observation } = await planning.live();
  if (observation.blamed) return { outage: "all clients are refused while the CORRUPT alarm is raised" };
  if (observation.alarms?.includes(NO_SPACE))
    return { outage: "clients cannot write while the NOSPACE alarm is raised" };
  return lacksQuorum(observation) ? { outage: "clients cannot write while the cluster has no quorum" } : {};
}

/** Someone who reverts the commit that enabled authentication expects locked-out clients to work again, so warn them. */
async function mentionKeptAuthentication({ cluster, previous }: Planning): Promise<Part> {
  if (!previous?.auth?.enabled || cluster.spec.auth?.enabled !== undefined) return {};
  return {
    warnings: [
      `authentication stays on, although the config no longer asks for it. To turn it off, keep \`${keyName("auth.secretName")}\` and set \`${keyName("auth.enabled")}: false\``,
    ],
  };
}

function lacksQuorum({ cluster, workload, pods, members }: Observation): boolean {
  if (!workload?.replicas || members) return false;
  return 2 * pods.filter(({ ready }) => ready).length <= cluster.spec.replicas;
}

/** Warns immediately, because a refusal ends the preview before its collected warnings are printed. */
export async function warnWithoutQuorum(observation: KubeObservation, previous: EtcdSpec | undefined): Promise<void> {
  const { cluster, pods, blamed, silence } = observation;
  const { spec, ports } = cluster;
  if (blamed) return ports.report.warn?.(`${silence}. See docs/recovery.md#etcd_data_corrupt`);
  if (!lacksQuorum(observation)) return;
  const ready = pods.filter((pod) => pod.ready).length;
  // If no member answers, the observation counts pods instead, and somebody may have scaled the workload down.
  const members = Math.max(spec.replicas, previous?.replicas ?? 0);
  const state = `the cluster has no quorum, and accepts no writes: ${ready} of ${members} members are ready`;
  const causes = await Promise.all([lostDataCause(observation), oldMembersCause(observation)]);
  const failures = [...causeLines(cluster, pods.filter(isFailing)), "See docs/recovery.md#etcd_no_answer"];
  ports.report.warn?.(`${state}. ${causes.filter(Boolean).join(". ") || failures.join(". ")}`);
}
