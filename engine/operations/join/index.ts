import { type HostSpec, hostChanges } from "../../../config";
import type { HostsOperation, Update } from "../../action";
import type { Observation, Replacement } from "../../cluster";
import { memberAt } from "../../members";
import type { PlanStep } from "../../plan";
import { isSamePlace, readLedger } from "../../requests";
import { planReplacements, readState, replaceEach, replacementPlanStep, replacementSteps } from "../replace";
import { TWO_MEMBERS } from "../resize";

/**
 * Adds a member on each host that is new, or whose data a restore has deleted. It reuses the last steps of a replacement,
 * which work at any position in the host list.
 */
export const join: HostsOperation<Replacement[]> = {
  needsHosts: true,
  readOnly: "skip",

  async due(update) {
    const { hasOtherData, observation } = await update.look();
    const { members } = update.request.spec.hosts!;
    const hosts = hasOtherData ? members.filter(({ name }) => name !== observation.leader) : await waitingHosts(update);
    return hosts.length > 0 ? hosts.map(({ name }) => ({ token: name, reason: "new" })) : undefined;
  },

  async plan(planning, joining) {
    const { observation, hasOtherData } = await planning.look();
    const { spec } = planning.request;
    const { cluster, pods, members = [] } = observation;
    // The health checks query the live cluster, so they apply only to the first change.
    const checked = planning.parts.some(({ mends }) => mends) ? [] : joining.slice(0, 1);
    await planReplacements(observation, checked);
    const stepsOf = async (each: Replacement): Promise<PlanStep[]> => {
      const fresh = { member: each.token, volume: "new" } as const;
      const state = hasOtherData ? fresh : await readState(cluster, each, { pods, members });
      return replacementSteps(state).map((step) => replacementPlanStep(step, spec, each));
    };
    const steps = (await Promise.all(joining.map(stepsOf))).flat();
    const notes = members.length === 1 && spec.replicas > 2 ? [TWO_MEMBERS] : [];
    return { steps, notes, kind: "scale", mends: true };
  },

  run: (running, joining) => replaceEach(running, joining),
};

/** etcd allows only one learner, so a host that already has one comes first. */
async function waitingHosts(update: Update): Promise<HostSpec[]> {
  const { cluster, previous } = update;
  const { added } = hostChanges(previous, cluster.spec);
  const { unsettled = [] } = await readLedger(cluster, undefined);
  const hosts = cluster.spec.hosts!.members;
  const isAmong = (some: Pick<HostSpec, "name" | "address">[], host: HostSpec): boolean =>
    some.some((each) => isSamePlace(each, host));
  const expected = hosts.filter((host) => isAmong([...added, ...unsettled], host));
  return update.whileAnswering(async ({ members }: Observation) => {
    // The ledger may list a host whose member joined long ago and has since been lost.
    if (!members) return added;
    const entryOf = (host: HostSpec) => memberAt(cluster, hosts.indexOf(host), members);
    return [...expected.filter((host) => entryOf(host)?.isLearner), ...expected.filter((host) => !entryOf(host))];
  });
}
