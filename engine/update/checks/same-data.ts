import { withoutToken } from "../../../config";
import type { Part, Planning } from "../../action";
import { isOnHosts, type Observation, refuse } from "../../cluster";
import { allows, type Compared, compareFor, differenceProblem, type MemberChange, sourceIn } from "../../members";
import type { PlanStep } from "../../plan";

export function changesMembers({ kind }: PlanStep): boolean {
  return ["remove", "delete-volume", "add", "promote"].includes(kind);
}

/**
 * Throws `Refusal` if the plan's first change of the membership would stop at members whose data differs. Other plans
 * compare nothing, because a preview should not delay clients. Each step compares again when its turn comes.
 */
export async function checkMemberData(planning: Planning): Promise<Part> {
  const step = planning.parts.flatMap((part) => part.steps ?? []).find(changesMembers);
  if (!step || (await planning.look()).hasOtherData) return {};
  const { observation } = await planning.live();
  const { cluster } = observation;
  const voters = await readyVoters(observation);
  const change = changeOf(step, planning.request.spec.rollout.replace);
  // As in `removeMember`.
  const isDown = !voters.some(({ member }) => member === step.member);
  if (step.kind === "remove" && step.during !== "replace" && isDown) return {};
  const groups = await compareFor(cluster, voters, change, "never");
  if (typeof groups !== "string" && !allows(groups, change)) refuse([await differenceProblem(cluster, groups, change)]);
  return {};
}

/** Includes the old members of a migration, and those of hosts that were removed from the config. */
async function readyVoters({ cluster, pods, members = [] }: Observation): Promise<Compared[]> {
  const ready = [...pods, ...(await cluster.oldPods())].filter((pod) => pod.ready);
  const voters: Compared[] = [];
  for (const { name } of members.filter(({ isLearner }) => !isLearner)) {
    const own = ready.find((pod) => pod.name === name);
    const pod = own ?? (isOnHosts(cluster) ? await cluster.ports.hosts.previousPod({ name }) : undefined);
    if (pod?.ready) voters.push({ ...pod, member: name });
  }
  return voters;
}

function changeOf({ during, kind, member }: PlanStep, replace = ""): MemberChange {
  if (during !== "replace") return kind === "remove" ? { member } : {};
  return { member, source: withoutToken(replace) === member ? sourceIn(replace) : undefined };
}
