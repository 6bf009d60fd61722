export { type Answer, dryRunPod, isOverQuota, memberPod, refusedPodProblem } from "./admission";
export { findHindrances, whyNotStop } from "./hindrances";
export { awaitAddedPodObjects, awaitPodObjects, missingObjects } from "./missing-objects";
export { mayReadNodes, takesMembers } from "./nodes";
export type { PodTemplate, Stop } from "./pod";
export { readQuotas } from "./quotas";
export { jobReferences, memberReferences, type Reference } from "./references";
export { amount, type PodResources, ROUNDING, shownAmount, sum, usage } from "./requests";
export { type LabelSelector, selects } from "./selectors";
