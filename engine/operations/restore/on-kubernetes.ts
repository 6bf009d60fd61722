import { randomUUID } from "node:crypto";
import { MAX_REPLICAS, memberName, mostData, readerJobName, recoveryClaimNames, restoreJobName } from "../../../config";
import {
  PLAIN,
  peerScheme,
  renderReaderJob,
  renderTrialJob,
  renderWriteJob,
  SNAPSHOT_FOR,
  stageOf,
} from "../../../manifests";
import { checkRestoreSource } from "../../checks";
import { early, FatalError, type KubeCluster, URGENT } from "../../cluster";
import { claimName, classProblems, deleteData, foreignClaims, hasOwnLabels, isForeign, releaseClaim } from "../../data";
import type { KubePorts } from "../../ports";
import {
  awaitJob,
  failureOf,
  holdUp,
  isRunning,
  type LiveJob,
  lastExit,
  ownPods,
  readJob,
  removeJob,
  removingJobs,
  runJob,
} from "../snapshot";
import { claimRetentionProblems } from "./claim-retention";
import {
  awaitNoPods,
  createClaim,
  deleteWorkload,
  requireWorkload,
  scale,
  startFirst,
  stopMembers,
} from "./restore-workload";
import { saveVolume } from "./save-volume";
import type { RestoreTarget, Trial, TrialTask } from "./target";
import { errorOf, meetTrial, notStarted, trialClient } from "./trial";

const CLAIM = "PersistentVolumeClaim";

/** A pod usually starts within this time. */
const START_MS = 5000;

export const ON_KUBERNETES: RestoreTarget<KubePorts> = {
  async claims(cluster, names) {
    const found = await Promise.all(names.map((name) => cluster.get("v1", CLAIM, name)));
    return names.filter((_, index) => found[index] !== undefined);
  },

  /** A PVC that is being deleted does not count: whoever deleted it has discarded its data. */
  async hasVolume(cluster, name) {
    const claim = await cluster.get("v1", CLAIM, name);
    const { phase = "Bound" } = (claim?.status ?? {}) as { phase?: string };
    return claim !== undefined && claim.metadata.deletionTimestamp === undefined && phase === "Bound";
  },

  membersOf: async ({ size, workload }) => Math.max(size?.members ?? 0, workload?.replicas ?? 0),
  isStopped: ({ workload }) => !workload?.replicas,
  firstFor: async () => 0,

  async foreignData(cluster, names) {
    const { spec } = cluster;
    const claims = await Promise.all(names.map((name) => cluster.get("v1", CLAIM, name)));
    const foreign = names.filter((name, index) => {
      const claim = claims[index];
      if (!claim || claim.metadata.deletionTimestamp) return false;
      return recoveryClaimNames(spec).includes(name) ? !hasOwnLabels(claim, spec) : isForeign(claim, spec);
    });
    return foreign.length > 0 ? foreignClaims(spec, foreign) : undefined;
  },

  async problems(cluster, _goal, isAsked) {
    const problems = isAsked ? await checkRestoreSource(cluster) : [];
    if (problems.length > 0) return problems;
    return (await Promise.all([claimRetentionProblems(cluster), classProblems(cluster)])).flat();
  },

  /** Includes the node to which the member's volume is attached. */
  async sourceOf(cluster, { name, claim }) {
    const pod = await cluster.get("v1", "Pod", name);
    return { claim, node: (pod?.spec as { nodeName?: string } | undefined)?.nodeName };
  },

  givingUp: ({ spec: { namespace } }, { name, claim }) =>
    `If its data is lost for good, discard it (kubectl -n ${namespace} delete pvc ${claim} --wait=false; kubectl -n ${namespace} delete pod ${name} --force)`,

  startTrial: startTrialJob,
  endTrial: (cluster) => removeJob(cluster, ...jobNames(cluster)),
  dismissReaders: (cluster) => cluster.retry("the Jobs to be deleted", removingJobs(cluster, jobNames(cluster))),

  awaitStopped: (cluster, volumes) =>
    awaitNoPods(
      cluster,
      volumes.map(({ name }) => name),
    ),

  startReader: async ({ ports, spec }, volume) => void (await ports.kube.apply(renderReaderJob(spec, volume))),

  async readerOf(cluster, { name }) {
    const live = await readJob(cluster, readerJobName(name));
    if (!live) return "its Job is gone";
    const pods = ownPods(live);
    const [exit, running] = [lastExit(pods), pods.find(isRunning)];
    if (exit) return { exit };
    if (running) return { pod: running.metadata.name, uid: running.metadata.uid };
    return failureOf(live.job) ?? (await whyNotStarted(cluster, live)) ?? "its pod has not started";
  },

  save: saveVolume,
  createClaim,
  deleteClaims,
  stop: stopMembers,
  write: (cluster, { claim }, bump) => writeFirstVolume(cluster, claim, bump),
  start: startFirst,
  run: (cluster, members) => scale(cluster, members),
  callOff: (cluster, { members }) => (members === 0 ? deleteWorkload(cluster) : scale(cluster)),
};

async function startTrialJob(cluster: KubeCluster, task: TrialTask): Promise<Trial> {
  const { ports, spec } = cluster;
  const [name, id] = [restoreJobName(spec), randomUUID()];
  const client = await trialClient(cluster);
  const look = async (): Promise<{ done: Trial } | string> => {
    const live = await readJob(cluster, name);
    if (!live) await ports.kube.apply(renderTrialJob(spec, { ...task, id, clientCa: client.ca }));
    const pods = live?.job.metadata.annotations?.[SNAPSHOT_FOR] === id ? ownPods(live) : [];
    const exit = lastExit(pods);
    if (exit) throw errorOf(exit, spec);
    const failure = live && failureOf(live.job);
    if (failure !== undefined) throw new FatalError("ETCD_RESTORE_FAILED", `the test restore has failed: ${failure}`);
    const running = pods.find(isRunning)?.metadata;
    return running ? { done: await meetTrial(cluster, { pod: running.name, uid: running.uid }, client) } : notStarted();
  };
  return awaitJob(cluster, name, "the test restore", look, mostData(spec));
}

/** Listing the Events takes time, and clients are waiting. */
async function whyNotStarted(cluster: KubeCluster, live: LiveJob): Promise<string | undefined> {
  const { creationTimestamp = "" } = live.job.metadata;
  if (cluster.ports.clock.now() - Date.parse(creationTimestamp) < START_MS) return undefined;
  return (await holdUp(cluster, live))?.text;
}

/** A reader that an interrupted update has left would also keep its member from opening the database. */
function jobNames({ spec }: KubeCluster): string[] {
  const readers = Array.from({ length: MAX_REPLICAS }, (_, ordinal) => readerJobName(memberName(spec, ordinal)));
  return [restoreJobName(spec), ...readers];
}

/** Deletes PVCs and waits until they are gone. A Job's pod blocks the deletion of its PVCs even after it has finished. */
export function deleteClaims(cluster: KubeCluster, names: string[]): Promise<void> {
  const remove = async (name: string): Promise<string | undefined> => {
    const claim = await cluster.get("v1", CLAIM, name);
    if (!claim) return undefined;
    await releaseClaim(cluster, claim);
    const reason = recoveryClaimNames(cluster.spec).includes(name) ? "scratch" : "restore";
    const doubt = claim.metadata.deletionTimestamp ? undefined : await deleteData({ reason, cluster, claims: [claim] });
    return doubt ?? `a pod still uses ${name}`;
  };
  const removeJobs = removingJobs(cluster, jobNames(cluster));
  const look = async (): Promise<{ done: undefined } | string> => {
    const [ofJobs, ...ofClaims] = await Promise.all([removeJobs(), ...names.map(remove)]);
    const left = ofClaims.find(Boolean);
    return left === undefined ? { done: undefined } : (ofJobs ?? left);
  };
  return cluster.wait("ETCD_DELETION_BLOCKED", `${CLAIM} ${names.join(", ")} to be deleted`, look, URGENT);
}

/** Writes the data from the `from` PVC to a new volume for the first member, and raises its revision by `bump`. */
async function writeFirstVolume(cluster: KubeCluster, from: string, bump: bigint): Promise<void> {
  const { ports, spec } = cluster;
  const [name, into] = [restoreJobName(spec), claimName(spec, 0)];
  const workload = early(cluster.retry("the workload to be read", () => requireWorkload(cluster)));
  const id = await createClaim(cluster, into);
  const scheme = peerScheme(stageOf((await workload).templateAnnotations) ?? PLAIN);
  const start = async (): Promise<void> =>
    void (await ports.kube.apply(renderWriteJob(spec, { id, from, into, scheme, bump: String(bump) })));
  const texts = { what: "writing the data", consequence: "the members stay stopped" };
  await runJob(cluster, { name, id, start, ...texts, advice: "Fix it and run the update again" });
}
