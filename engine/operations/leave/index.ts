import { codedProblem, hostChanges } from "../../../config";
import type { HostsOperation } from "../../action";
import { carryOutSteps, isRegisteredAt, lastingProblem, ordinalOf, Refusal } from "../../cluster";
import { type Place, readLedger } from "../../requests";
import { allSteps } from "../../restarts";
import { sizePlanStep, TWO_MEMBERS } from "../resize";
import { afterDeparture, Departure, healthOfStaying, nextDeparture, readDeparture } from "./departure";

/**
 * Removes the members of hosts that were dropped from the config, by calling the remaining members. `due` returns those
 * hosts.
 */
export const leave: HostsOperation<Place[]> = {
  needsHosts: true,
  readOnly: "skip",

  async due(update) {
    const { cluster, previous } = update;
    if ((await update.look()).hasOtherData) return undefined;
    const { removed } = hostChanges(previous, cluster.spec);
    const { unsettled = [] } = await readLedger(cluster, undefined);
    const dropped = await update.whileAnswering<Place>(async ({ members }) => {
      const others = members?.filter((member) => ordinalOf(cluster.spec, member) === undefined);
      if (!others) return removed;
      return [...removed, ...unsettled].filter((host) => others.some((member) => isRegisteredAt(member, host)));
    });
    return dropped.length > 0 ? dropped : undefined;
  },

  async plan(planning, dropped) {
    const { observation } = await planning.look();
    const { cluster, members, pods, leader, silence = "no member answers" } = observation;
    const { inspection, lostMajority } = cluster.platform.words;
    const refusal = (why: string, fix: string): Refusal => {
      const rule = `members are removed only while the remaining ones are healthy: ${why}`;
      return new Refusal([
        codedProblem("ETCD_QUORUM_AT_RISK", "hosts", undefined, rule, `Fix these first (${inspection})${fix}`),
      ]);
    };
    if (!members) throw refusal(silence, `. If the quorum is lost for good, see ${lostMajority}`);
    const state = await readDeparture(cluster, dropped, { members, pods, leader });
    const shut = await lastingProblem(cluster.ports.clock, () => healthOfStaying(cluster, state, members).problem());
    if (shut) throw refusal(shut, ", and check that you have removed the right host");
    const left = members.filter((member) => !state.leavingMembers.some(({ entry }) => entry === member));
    const { steps } = allSteps(state, nextDeparture, afterDeparture);
    const successor = steps.find((step) => step.kind === "move-leader")?.successor;
    return {
      steps: steps.map(sizePlanStep),
      notes: left.length === 1 && members.length > 2 ? [TWO_MEMBERS] : [],
      after: { observation: { ...observation, members: left, ...(successor && { leader: successor }) } },
      kind: "scale",
      mends: true,
    };
  },

  run: ({ cluster, journal }, dropped) => carryOutSteps(cluster, journal, new Departure(cluster, dropped, journal)),
};
