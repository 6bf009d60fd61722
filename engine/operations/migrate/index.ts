import { type KubeOperation, type Part, type Planning, wantedCluster, withNewVolumes } from "../../action";
import { isMigrated, refuse } from "../../cluster";
import type { KubePorts } from "../../ports";
import { changeSize, planSize, sizePlanStep } from "../resize";
import {
  afterJoin,
  awaitJoinable,
  followProblems,
  joinProblems,
  joinsOld,
  leftForGoodNotes,
  migrationNotes,
  planRemoval,
} from "./migration";
import { oldStatefulSetNotes } from "./notes";
import { withoutOldMembers } from "./old-members";
import { OldMembersChange } from "./old-members-change";
import { createStopped } from "./workload";

export { abortMigration, isMigrating, leaveMigration } from "./abort";
export { planMigration } from "./migration";
export { oldStatefulSetNotes } from "./notes";
export { hasVoted, ordinalInAnyDomain, withLiveMigration } from "./resumption";
export { createStopped } from "./workload";

/** Adds the first new member to the old StatefulSet's cluster. The other members join through an ordinary resize. */
export const joinOldCluster: KubeOperation<true> = {
  needsKubernetes: true,
  readOnly: "skip",
  due: async (update) => joinsOld((await update.look()).observation, update.request.spec) || undefined,

  async problems(planning) {
    const { cluster } = (await planning.look()).observation;
    return (await joinProblems(cluster.withSpec(planning.request.spec))).problems;
  },

  async plan(planning) {
    const { spec } = planning.request;
    const { observation } = await planning.look();
    const steps = planSize(observation, { ...spec, replicas: 1 }).steps.map(sizePlanStep);
    return withNewVolumes(planning, { steps, after: { observation: afterJoin(observation, spec) } }, [0]);
  },

  async run(running) {
    // The config may have changed since an interrupted update created the workload.
    if ((await running.look()).observation.workload!.replicas === 0) await createStopped(running);
    const { cluster } = (await running.look()).observation;
    // Check again, because a preview cannot query TLS members before the certificate exists.
    refuse((await awaitJoinable(cluster.withSpec(running.request.spec))).problems);
    await changeSize(running, 1);
  },
};

/** Removes the members of the old StatefulSet. */
export const removeOld: KubeOperation<true> = {
  needsKubernetes: true,
  readOnly: "skip",
  due: async ({ request }) => request.spec.migrate?.removeOld || undefined,

  async plan(planning) {
    const { spec } = planning.request;
    const { observation } = await planning.look();
    const steps = await planRemoval(observation, spec);
    if (steps.length === 0) return {};
    const after = { observation: withoutOldMembers(observation, spec) };
    return {
      steps,
      notes: migrationNotes(spec, true),
      after,
      ...(!planning.did(joinOldCluster) && { kind: "scale", health: {} }),
    };
  },

  async run(running) {
    const { request, journal } = running;
    await new OldMembersChange(wantedCluster(request, await running.look()), request.spec, journal).run();
  },
};

/** Refuses a config that is incompatible with the old members, while they are in the cluster. */
export async function checkOldMembers(planning: Planning<KubePorts>): Promise<void> {
  refuse(await followProblems((await planning.live()).observation, planning.request.spec, planning.previous));
}

export async function mentionOldMembers(planning: Planning<KubePorts>): Promise<Part> {
  const { cluster } = planning;
  const hasEnded = isMigrated((await planning.live()).observation.workload!, cluster.spec);
  return {
    ...(hasEnded ? { notes: leftForGoodNotes(cluster.spec) } : await oldStatefulSetNotes(cluster)),
    place: "last",
  };
}
export { oldMembersCause } from "./notes";
export { resumeMigration } from "./workload";
