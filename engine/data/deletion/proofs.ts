import { memberName, recoveryClaimNames, withoutToken } from "../../../config";
import { DATA_VOLUME, isProbe, labels } from "../../../manifests";
import { type Cluster, contains, FatalError, ordinalOf, readReplacement } from "../../cluster";
import type { HostFacts } from "../../ports";
import { isPastReturn, readLedger, stampOf } from "../../requests";
import { isUnbound } from "../claim";
import { holdsOnlyMemberData, isEmpty, readVolumes } from "../content";
import { foreignClaims, hasOwnLabels, isFilled, isForeign } from "../ownership";
import { isVerified } from "../volumes";
import type { OfBackupClaim, OfClaims } from "./reasons";

/** Returns what cannot be proven yet. Throws if a PVC belongs to somebody else, because waiting cannot change that. */
export async function proveClaims(deletion: OfClaims | OfBackupClaim): Promise<string | undefined> {
  const { spec } = deletion.cluster;
  switch (deletion.reason) {
    case "never-written":
      return proveNeverWritten(deletion);
    case "copy":
      return proveCopy(deletion);
    case "blank":
      return proveBlank(deletion);
    case "unbound-backup":
      return unless(
        deletion,
        (claim) => contains(claim.metadata.labels, labels(spec, "backup")) && isUnbound(claim) && !isFilled(claim),
      );
    case "scratch": {
      const trials: readonly string[] = recoveryClaimNames(deletion.cluster.spec);
      return unless(
        deletion,
        (claim) => isProbe(claim) || (trials.includes(claim.metadata.name) && hasOwnLabels(claim, spec)),
      );
    }
  }
  const foreign = deletion.claims.filter((claim) => isForeign(claim, spec)).map(({ metadata }) => metadata.name);
  if (foreign.length > 0) {
    const { rule, fix } = foreignClaims(spec, foreign);
    throw new FatalError("ETCD_OLD_VOLUMES_FOUND", `${rule}. ${fix}`);
  }
  const members = deletion.claims.map(({ metadata }) => metadata.name.slice(`${DATA_VOLUME}-`.length));
  return proveGivenUp(deletion.cluster, deletion.reason, members);
}

function unless(
  { cluster, claims }: OfClaims | OfBackupClaim,
  isProven: (claim: OfClaims["claims"][number]) => boolean,
): string | undefined {
  const names = claims.filter((claim) => !isProven(claim)).map(({ metadata }) => metadata.name);
  if (names.length === 0) return undefined;
  return `PersistentVolumeClaim ${names.join(", ")} may hold data. If you need none of it, run \`kubectl -n ${cluster.spec.namespace} delete pvc ${names.join(" ")} --wait=false\``;
}

/** If one member has applied a write, the others may be about to receive it. */
async function proveNeverWritten(deletion: OfClaims): Promise<string | undefined> {
  const { cluster } = deletion;
  const [workload, pods] = await Promise.all([cluster.workload(), cluster.allPods()]);
  const volumes = await readVolumes(cluster, pods, workload?.replicas ?? 0);
  if (pods.some(({ ready }) => ready) || volumes.some(({ content }) => content === "written"))
    throw new FatalError(
      "ETCD_CHANGED_EXTERNALLY",
      "the members have formed a cluster in the meantime, and keep their volumes. Run the update again",
    );
  return unless(deletion, ({ metadata }) =>
    volumes.some((volume) => volume.claim.metadata.uid === metadata.uid && isEmpty(volume, workload)),
  );
}

/** Reading a volume takes a Job, so the caller has done that. */
async function proveBlank(deletion: OfClaims): Promise<string | undefined> {
  const { cluster } = deletion;
  const [workload, pods] = await Promise.all([cluster.workload(), cluster.allPods()]);
  if (workload?.replicas !== 0 || pods.length > 0) return "the members have not stopped";
  if (deletion.readAt !== stampOf(workload)) return "the volumes have not been read since the members last could run";
  return unless(deletion, (claim) => !isVerified(claim) && holdsOnlyMemberData(claim, workload));
}

/** A restored member starts only in the `written` phase, and a learner has nothing that the voters lack. */
async function proveCopy(deletion: OfClaims): Promise<string | undefined> {
  const { cluster } = deletion;
  const workload = await cluster.workload();
  const { restoring } = await readLedger(cluster, workload);
  const isCopy = restoring
    ? restoring.members === 0 && restoring.phase !== "written"
    : (await cluster.members([])).every((member) => member.isLearner || ordinalOf(cluster.spec, member) === undefined);
  return unless(deletion, (claim) => isCopy && holdsOnlyMemberData(claim, workload));
}

/** The request must be recorded in the cluster itself, and the data must exist elsewhere. */
export async function proveGivenUp(
  cluster: Cluster,
  reason: "replacement" | "restore",
  names: string[],
): Promise<string | undefined> {
  const { spec } = cluster;
  const reading = cluster.workload();
  const ledger = reason === "restore" ? readLedger(cluster, reading) : undefined;
  const [workload, pods, { restoring } = { restoring: undefined }] = await Promise.all([
    reading,
    cluster.allPods(),
    ledger,
  ]);
  if (reason === "replacement") {
    const token = workload && readReplacement(workload).replacing?.token;
    const name = token && withoutToken(token);
    const other = names.find((each) => each !== name);
    if (other) return `no replacement of ${other} is recorded`;
    // Only a quorum answers, and a member is listed without its name until it has started.
    return (await cluster.members(pods)).some((member) => member.name === name)
      ? `${name} is still a member`
      : undefined;
  }
  if (!isPastReturn(restoring)) return "the ledger has no restore that replaces the data";
  // The first member's data is deleted to make way for the restored data. The others' data is deleted only after that is
  // written.
  const { phase, cleared, first = memberName(spec, 0) } = restoring!;
  const needed = names.find((name) => (name === first) === (phase === "written"));
  if (needed) return `the restore still needs the data of ${needed}`;
  const running = pods.find(({ name }) => names.includes(name));
  if (running) return `${running.name} has not stopped`;
  const isCurrent = workload !== undefined && cleared?.at === stampOf(workload);
  const unread = names.find((name) => !isCurrent || !cleared?.members.includes(name));
  return unread && `the data of ${unread} has not been read since it last could run. Run the update again`;
}

/** Whether the log on this host names a cluster that no other host has. */
export function isOfOtherCluster({ clusterId }: HostFacts, all: HostFacts[]): boolean {
  return clusterId !== undefined && all.filter((host) => host.clusterId === clusterId).length === 1;
}
