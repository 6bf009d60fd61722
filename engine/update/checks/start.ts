import type { Part, Planning } from "../../action";
import {
  assertHistoryKept,
  assertNoStrangers,
  assertPermissions,
  assertSecuredFirst,
  checkOwnership,
  checkPrerequisites,
  checkReplacement,
  isNeededLater,
  issuerWarnings,
} from "../../checks";
import { refuse } from "../../cluster";
import { foreignClaimsWarning } from "../../operations/create";
import type { KubePorts } from "../../ports";
import { assertGivenSecrets } from "../../sources";
import { type Notice, noticesOf, type Start, type Subject } from "./moments";

/* The checks of the Kubernetes objects, which need no answer from a member. */

export async function warnOfForeignClaims({ cluster }: Start<KubePorts>): Promise<Notice[]> {
  return (await cluster.workload()) ? [] : noticesOf("warning", [await foreignClaimsWarning(cluster)]);
}

export function checkPermissions({ cluster }: Subject<KubePorts>): Promise<void> {
  return assertPermissions(cluster);
}

export function checkKeptHistory({ cluster, isNew }: Start<KubePorts>): Promise<void> {
  return assertHistoryKept(cluster, isNew);
}

export function checkExposure({ cluster }: Subject<KubePorts>): Promise<void> {
  return assertSecuredFirst(cluster);
}

export function checkStrangers({ cluster, previous }: Subject<KubePorts>): Promise<void> {
  return assertNoStrangers(cluster, previous);
}

export function checkGivenSecrets({ cluster, previous }: Subject<KubePorts>): Promise<void> {
  return assertGivenSecrets(cluster, previous);
}

export async function checkNeededObjects({ cluster, request, previous }: Planning<KubePorts>): Promise<void> {
  const problems = await checkPrerequisites(cluster, previous);
  refuse(problems.filter((problem) => !(request.awaits && isNeededLater(problem, request.spec))));
}

/** Refuses a workload that belongs to another stack, or that Kubernetes would have to replace. */
export async function checkWorkload(planning: Planning<KubePorts>): Promise<void> {
  const { request, previous } = planning;
  const { workload } = (await planning.live()).observation;
  if (!workload) return;
  refuse(checkOwnership(request.spec, request, workload, previous));
  refuse(checkReplacement(request.spec, workload, previous));
}

export async function mentionIssuers({ cluster }: Planning<KubePorts>): Promise<Part> {
  return { warnings: await issuerWarnings(cluster) };
}
