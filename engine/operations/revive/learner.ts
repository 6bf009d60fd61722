import { PLAIN, stageOf, TEMPLATE_HASH } from "../../../manifests";
import type { Operation } from "../../action";
import { awaitTemplate, namedOrdinal, ordinalOf, readReplacement } from "../../cluster";
import { awaitStop } from "../../members";
import type { PlanStep, RollingRestart } from "../../plan";
import type { LivePod } from "../../ports";
import { afterRestarts, hashOf, isFailing, type Rendering, renderStage, rollingStep } from "../../restarts";
import { mayRunVersion, renderingFor } from "./find";

interface LearnerRepair {
  pod: LivePod;
  rolling: RollingRestart;
  rendering: Rendering;
  hash: string;
  template: PlanStep[];
  restart: PlanStep;
}

/**
 * Applies the config to the new member of a replacement, if it fails on different settings. A rolling restart cannot fix
 * it, because the replacement runs first. The member has no vote, and is not ready until the replacement promotes it.
 */
export const reviveLearner: Operation<LearnerRepair> = {
  isPlannedOnce: true,
  readOnly: "skip",

  async due(update) {
    const { observation, hasOtherData } = await update.look();
    const { cluster, workload, pods, members = [] } = observation;
    const replacing = workload && readReplacement(workload).replacing;
    if (!replacing || hasOtherData) return undefined;
    const ordinal = namedOrdinal(cluster.spec, replacing);
    const pod = pods.find((each) => each.ordinal === ordinal && isFailing(each));
    if (!pod || !members.some((each) => each.isLearner && ordinalOf(cluster.spec, each) === ordinal)) return undefined;
    const rendering = renderingFor(update, observation);
    const to = stageOf(workload.templateAnnotations) ?? PLAIN;
    const hash = hashOf(rendering, to);
    if (hash === undefined || hash === pod.annotations[TEMPLATE_HASH]) return undefined;
    if (!(await mayRunVersion(update, observation))) return undefined;
    const rolling: RollingRestart = { reason: "repair", number: 1, of: 1, to };
    const isNew = workload.templateAnnotations[TEMPLATE_HASH] !== hash;
    const template = isNew ? [rollingStep(rolling, { kind: "template" })] : [];
    const restart = rollingStep(rolling, { kind: "restart", member: pod.name });
    return { pod, rolling, rendering, hash, template, restart };
  },

  async plan(planning, { pod, rolling, hash, template, restart }) {
    const { observation } = await planning.look();
    const after = afterRestarts(observation, { hash, stage: rolling.to }, [pod.name]);
    return {
      steps: [...template, { ...restart, purposes: [{ kind: "revive" }], isDown: true } as PlanStep],
      after: { observation: { ...observation, ...after } },
    };
  },

  async run(running, { pod, rolling, rendering, template, restart }) {
    const { journal } = running;
    const { cluster } = (await running.look()).observation;
    await cluster.platform.members.setTemplate(renderStage(rendering, rolling.to, true));
    await awaitTemplate(cluster);
    for (const step of template) journal.note(step, "UpdateEtcdPetSet");
    await awaitStop(cluster, `${pod.name} to be restarted`, { reason: "learner", pod });
    journal.note(restart, "RestartEtcdPods", "it was down", { member: pod.name, durationMs: 0, wasLeader: false });
  },
};
