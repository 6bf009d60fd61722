import { memberName } from "../../../config";
import type { Operation } from "../../action";
import { causeLines, createdAfter } from "../../members";
import type { PlanStep } from "../../plan";
import type { LivePod } from "../../ports";
import { afterRestarts, rollingStep } from "../../restarts";
import { findRevival, plannedRestarts, type Revival } from "./find";
import { Reviver } from "./reviver";

export { reviveLearner } from "./learner";

/**
 * Applies the config to members that fail or are cut off on different settings. They serve no requests, so the health
 * check does not apply.
 */
export const revive: Operation<Revival> = {
  readOnly: "skip",
  due: findRevival,

  async plan(planning, revival) {
    const { rolling, hash, isNew, failing, cutOff, absent, spared } = revival;
    const { observation } = await planning.look();
    const { cluster } = observation;
    const { spec } = cluster;
    const restarted = plannedRestarts(revival);
    const leaderless = cutOff?.leaderless.map(({ name }) => name) ?? [];
    const serving = observation.pods.filter(({ ready, failure }) => ready || failure?.isSidecar);
    const pauses = cutOff ? !cutOff.hasLeader : 2 * serving.length <= spec.replicas;
    const restart = ({ name, running }: LivePod): PlanStep => ({
      ...rollingStep(rolling, { kind: "restart", member: name }),
      purposes: [{ kind: "revive" } as const],
      ...(running && !leaderless.includes(name) ? { voters: spec.replicas } : { isDown: true, pauses }),
    });
    const coming = absent.map((ordinal): LivePod => {
      const name = memberName(spec, ordinal);
      return { name, uid: "", ordinal, revision: "", annotations: {}, ready: false, terminating: false };
    });
    // The other members are only waiting for a quorum.
    const others = observation.pods.map((pod) => ({
      ...pod,
      ...(pod.running && !spared.includes(pod.name) && { ready: true }),
      ...(leaderless.includes(pod.name) && createdAfter(observation.pods)),
    }));
    const pods = [...others, ...coming].sort((a, b) => a.ordinal - b.ordinal);
    const names = [...restarted, ...coming].map(({ name }) => name);
    const after = afterRestarts({ ...observation, pods }, { hash, stage: rolling.to }, names);
    const causes = [
      ...causeLines(cluster, failing.toReversed()),
      ...leaderless.toReversed().map((name) => `${name}: runs without a leader`),
      ...coming.map(({ name }) => `${name}: has no pod`),
    ];
    return {
      steps: [...(isNew ? [rollingStep(rolling, { kind: "template" })] : []), ...restarted.map(restart)],
      // Without a quorum, a warning already lists the causes.
      notes: [["this is a repair, which deletes no data", ...(pauses ? [] : causes)].join(". ")],
      place: "first",
      after: { observation: { ...observation, ...after }, answers: true, isRevived: true },
      kind: "template",
      mends: true,
    };
  },

  async run(running, revival) {
    const { observation } = await running.look();
    await new Reviver(observation, revival, running.previous, running.journal).run();
  },
};
