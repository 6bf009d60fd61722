import { classify, type OperationKind } from "../../config";
import type { Action, Planning } from "../action";
import { lowerQuotaProblems } from "../checks";
import { type HostsCluster, refuse } from "../cluster";
import type { PlanStep } from "../plan";
import { EARLY_STEP, type HostsWork, handOverLeaves, UNFINISHED } from "./actions";
import type { ClusterPresence } from "./presence";
import { hostsMissingFiles } from "./provision";

/** The kinds of steps that leave the members unchanged. */
const HARMLESS: PlanStep["kind"][] = ["adopt", "decline", "uninstall", "retire", "restore-revocations"];

/**
 * Ends a preview that adds or removes members, because the other actions would plan from members that do not exist yet.
 * Only `revoke` needs no member. Returns the kind of the update, or undefined if the preview continues.
 */
export async function endAfterMembershipChange(
  planning: Planning,
  work: HostsWork,
  revoke: Action,
): Promise<OperationKind | undefined> {
  const { parts, previous, request } = planning;
  if (parts.every(({ steps = [] }) => steps.every(({ kind }) => HARMLESS.includes(kind)))) return undefined;
  const kind = parts.find((part) => part.kind && part.kind !== "none")?.kind ?? "restore";
  const { changes, templateChanged } = classify(previous, request.spec);
  const { observation } = await planning.live();
  if (observation.members) refuse(await lowerQuotaProblems(observation, request.spec));
  if (work.isEarly) planning.add({ steps: [EARLY_STEP] });
  else if (work.presence.start !== "restore")
    await planning.do(handOverLeaves, { ...work, provisioned: hostsMissingFiles(work, observation) });
  await planning.do(revoke);
  const revokes = planning.partsOf(revoke).some(({ steps = [] }) => steps.length > 0);
  // An early preview does not know the CAs.
  const known = changes.filter(({ path }) => !(work.isEarly && path.startsWith("tls.trustedCAs")));
  if (templateChanged || revokes || known.some(({ path }) => /^(tls|version|maintenance)\b/.test(path)))
    planning.add({ steps: [{ kind: "further", mayRestart: true }], notes: [UNFINISHED] });
  return kind;
}

/** The state of the hosts from which an update continues after a membership change. */
export async function afterMembershipChange(
  cluster: HostsCluster,
  presence: ClusterPresence,
): Promise<ClusterPresence> {
  if (presence.start !== "continue" && presence.start !== "restore") return presence;
  const facts = await cluster.retry("the hosts to answer", () => cluster.ports.hosts.survey());
  return { ...presence, facts, start: "continue", isKnown: presence.isKnown || presence.start === "restore" };
}
