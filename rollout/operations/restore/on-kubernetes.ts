import { restoreJobName } from "../../../config";
import { checkRestoreSource } from "../../checks";
import { classProblems } from "../../data";
import type { KubePorts } from "../../ports";
import { removeJob } from "../snapshot";
import { createClaim, deleteClaims, writeFirstVolume } from "./restore-volumes";
import { deleteWorkload, scale, startFirst, stopMembers } from "./restore-workload";
import type { Site } from "./site";
import { startTrialJob } from "./trial-job";

const CLAIM = "PersistentVolumeClaim";

export const ON_KUBERNETES: Site<KubePorts> = {
  async claims(cluster, names) {
    const found = await Promise.all(names.map((name) => cluster.get("v1", CLAIM, name)));
    return names.filter((_, index) => found[index] !== undefined);
  },

  /** Who deletes a claim gives its data up. */
  async hasVolume(cluster, name) {
    const claim = await cluster.get("v1", CLAIM, name);
    const { phase = "Bound" } = (claim?.status ?? {}) as { phase?: string };
    return claim !== undefined && claim.metadata.deletionTimestamp === undefined && phase === "Bound";
  },

  membersOf: async ({ size, workload }) => Math.max(size?.members ?? 0, workload?.replicas ?? 0),
  isStopped: ({ workload }) => !workload?.replicas,
  firstFor: async () => 0,

  async problems(cluster, _goal, isAsked) {
    const problems = isAsked ? await checkRestoreSource(cluster) : [];
    return problems.length > 0 ? problems : classProblems(cluster);
  },

  /** With the node on which the member's pod has the volume attached. */
  async sourceOf(cluster, { name, claim }) {
    const pod = await cluster.get("v1", "Pod", name);
    return { claim, node: (pod?.spec as { nodeName?: string } | undefined)?.nodeName };
  },

  givingUp: ({ spec: { namespace } }, { name, claim }) =>
    `If its data is lost for good, discard it (kubectl -n ${namespace} delete pvc ${claim} --wait=false; kubectl -n ${namespace} delete pod ${name} --force)`,

  startTrial: startTrialJob,
  endTrial: (cluster) => removeJob(cluster, restoreJobName(cluster.spec)),
  createClaim,
  deleteClaims,
  stop: stopMembers,
  write: (cluster, { claim }, bump) => writeFirstVolume(cluster, claim, bump),
  start: startFirst,
  run: (cluster, members) => scale(cluster, members),
  callOff: (cluster, { members }) => (members === 0 ? deleteWorkload(cluster) : scale(cluster)),
};
