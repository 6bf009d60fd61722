import { keyName } from "../../../config";
import type { Part, Planning } from "../../action";
import { assertAuthentication, assertServerIsNoUser, historyProblems, lowerQuotaProblems } from "../../checks";
import { type Observation, refuse } from "../../cluster";
import { withAdvice } from "../../data";
import { NO_SPACE } from "../../members";
import { refuseUnhealthy } from "../../restarts";
import { assertNoneComesBack, assertUsersCanSignIn } from "../../users";
import { mergeTrust } from "../../x509";
import { lacksQuorum, restores } from "./lost-quorum";

/* The checks that ask the members. */

export async function checkHistory(planning: Planning): Promise<void> {
  refuse(historyProblems((await planning.live()).observation, planning.cluster.spec, planning.previous));
}

export async function checkAuthentication(planning: Planning): Promise<void> {
  const { cluster, pods } = (await planning.live()).observation;
  await assertAuthentication(cluster, pods, planning.previous);
}

export async function checkDeletedUsers(planning: Planning): Promise<void> {
  await assertNoneComesBack((await planning.live()).observation);
}

export async function checkSignIn(planning: Planning): Promise<void> {
  await assertUsersCanSignIn((await planning.live()).observation, planning.previous);
}

export async function checkGatewayUser(planning: Planning): Promise<void> {
  await assertServerIsNoUser((await planning.live()).observation, planning.previous);
}

/**
 * Throws `Refusal` if the data does not fit a lowered quota. Both halves of an update restart members with the new
 * flags, and Pulumi checks each half right before running it, even without a preview.
 */
export async function checkQuota(planning: Planning): Promise<void> {
  const { observation } = await planning.live();
  const [{ spec }, previous] = [planning.cluster, planning.previous];
  const problems = await lowerQuotaProblems(observation, spec, previous);
  if (problems.length === 0) return;
  // The trial run of a restore checks the size of the new data.
  if (!(await restores(planning))) refuse(problems);
}

/** Throws `Refusal` if the plan needs healthy members, but they are unhealthy and the plan does not repair them. */
export async function checkHealth(planning: Planning): Promise<Part> {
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
export async function mentionKeptAuthentication({ cluster, previous }: Planning): Promise<Part> {
  if (!previous?.auth?.enabled || cluster.spec.auth?.enabled !== undefined) return {};
  return {
    warnings: [
      `authentication stays on, although the config no longer asks for it. To turn it off, keep \`${keyName("auth.secretName")}\` and set \`${keyName("auth.enabled")}: false\``,
    ],
  };
}
