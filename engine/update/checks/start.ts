import type { Part, Planning } from "../../action";
import { checkOwnership, checkPrerequisites, checkReplacement, isNeededLater, issuerWarnings } from "../../checks";
import { refuse } from "../../cluster";
import { foreignClaimsWarning } from "../../operations/create";
import type { KubePorts } from "../../ports";
import { type Notice, noticesOf, type Start } from "./moments";

/* The checks of the Kubernetes objects, which need no answer from a member. */

export async function warnOfForeignClaims({ cluster }: Start<KubePorts>): Promise<Notice[]> {
  return (await cluster.workload()) ? [] : noticesOf("warning", [await foreignClaimsWarning(cluster)]);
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
