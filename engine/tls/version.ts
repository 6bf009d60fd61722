import { type EtcdSpec, keyName, memberName, minorOf } from "../../config";
import { type Action, type Planned, type Planning, wantedCluster } from "../action";
import { type Cluster, refuse } from "../cluster";
import type { VersionStep } from "../plan";
import {
  awaitAnswer,
  CannotStart,
  isDown,
  type LiveVersions,
  type Plan,
  planVersions,
  prepareVersion,
  readVersions,
  restarts,
  settleVersion,
  silenceProblem,
  versionNotes,
  versionProblems,
} from "../restarts";
import { repairTrust } from "./repair";

function unknownVersion(): string {
  return `no member reports its etcd version now: further steps for the change of ${keyName("version")} are known when the members serve again`;
}

/** Prepares the cluster for a new etcd version before the first member runs it. Returns the steps for afterwards. */
export const beforeVersion: Action<Plan, VersionStep[]> = {
  keepsState: true,
  sharesReads: true,
  readOnly: (planning, plan) => planPreparation(planning, plan, assumedVersions),
  plan: (planning, plan) => planPreparation(planning, plan, reportedVersions),
  run: async (running, plan) =>
    prepareVersion(
      wantedCluster(running.request, await running.look()),
      plan,
      running.journal,
      running.previous?.version,
    ),
};

/** Runs the steps that `beforeVersion` returned, and waits until the cluster version is the new one. */
export const afterVersion: Action<VersionStep[]> = {
  keepsState: true,
  sharesReads: true,
  readOnly: "plan",
  plan: async (_, left) => ({ steps: left }),

  async run(running, left) {
    const cluster = wantedCluster(running.request, await running.look());
    await settleVersion(cluster, left, running.journal);
    await assertStarted(cluster, running.previous);
  },
};

/**
 * Fails if no member got as far as starting the new minor release. Otherwise Pulumi would record that release, and
 * reverting would count as a downgrade, which needs the members to answer.
 */
async function assertStarted(cluster: Cluster, previous: EtcdSpec | undefined): Promise<void> {
  if (!previous || minorOf(previous.version) === minorOf(cluster.spec.version)) return;
  const pods = await cluster.retry("the members to be read", () => cluster.pods());
  if (pods.length > 0 && pods.every((pod) => isDown(pod) && !pod.exit)) throw new CannotStart(cluster, pods);
}

async function planPreparation(
  planning: Planning,
  plan: Plan,
  ask: typeof reportedVersions,
): Promise<Planned<VersionStep[]>> {
  const { startsAnew, answers, isRevived, isPrepared = false } = await planning.look();
  if (startsAnew) return { result: [] };
  const { spec } = planning.request;
  const isRepaired = isRevived || planning.did(repairTrust);
  const restarting = restarts(plan) || isPrepared;
  const live = await ask(planning, restarting && !isRepaired);
  const silence = silenceProblem(spec, live, planning.previous?.version);
  const { before, after } = planVersions(spec, live, restarting);
  if (restarting) refuse([...versionProblems(spec, live), ...(isRepaired ? [] : silence)]);
  const result = answers ? after.filter(({ kind }) => kind !== "version-ask") : after;
  if (isPrepared) return { result };
  const notes = isRepaired && silence.length > 0 ? [unknownVersion()] : versionNotes(spec, live, restarting);
  return { steps: before, notes, after: { isPrepared: restarts(plan) }, result };
}

/** `isNeeded` says whether the update would be refused if no member answered. */
async function reportedVersions(planning: Planning, isNeeded: boolean): Promise<LiveVersions> {
  const { cluster, pods } = (await planning.live()).observation;
  const live = await readVersions(cluster, pods);
  const refuses = isNeeded && silenceProblem(planning.request.spec, live, planning.previous?.version).length > 0;
  return (refuses && (await awaitAnswer(cluster))) || live;
}

async function assumedVersions({ previous }: Planning): Promise<LiveVersions> {
  const { version: server, replicas } = previous!;
  const minor = minorOf(server);
  const names = Array.from({ length: replicas }, (_, ordinal) => memberName(previous!, ordinal));
  // It is unknown whether members have a snapshot, so assume none. The plan then has the step that writes one.
  const versions = { server, cluster: minor, storage: `${minor}.0`, snapshots: 0 };
  return { members: names.map((name) => ({ name, ...versions })), silent: [] };
}
