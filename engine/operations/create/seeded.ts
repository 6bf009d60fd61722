import {
  bootstrapName,
  type CodedProblem,
  codedProblem,
  type EtcdSpec,
  memberName,
  recoveryClaimNames,
  restoreJobName,
} from "../../../config";
import { OWNER } from "../../../manifests";
import { isOurs, type OwnerClaim, volumePermissionsProblems } from "../../checks";
import { isBeingDeleted, isMigrated, type KubeCluster, refuse } from "../../cluster";
import {
  claimName,
  holdsOnlyMemberData,
  isFilled,
  isUnbound,
  isVerified,
  type MemberClaim,
  namesOf,
  readClaims,
} from "../../data";
import { type LiveWorkload, type Member, tolerate } from "../../ports";
import { type Request, type Restore, readLedger, requestOf, requestText, unused } from "../../requests";
import { ordinalInAnyDomain } from "../migrate";
import { otherStorageKey } from "./discarded";
import type { Attempt, Seed } from "./types";

/*
 * A first install with `backup.restore` or `migrate` is "seeded": it starts with existing data. The update creates the
 * workload itself, and Pulumi records it only once all members run. Until the first member serves, the volumes hold only
 * copies.
 */

const ANSWER_MS = 30_000;

/**
 * Finds a seeded attempt under the name and namespace of `cluster`, if `wanted` changes one of its immutable keys. Throws
 * `Refusal` if its volumes may hold more than copies. Call it only if the workload is not in Pulumi's state.
 */
export async function findSeeded(
  cluster: KubeCluster,
  claim: OwnerClaim,
  wanted: EtcdSpec,
): Promise<Attempt | undefined> {
  const { spec } = cluster;
  // Later checks report the missing permission or the missing workload kind.
  const workload = await cluster.workload().catch(tolerate("forbidden", "not-found"));
  if (!workload || isBeingDeleted(workload) || !isOurs(workload.annotations[OWNER] ?? "", claim)) return undefined;
  const key = movedKey(spec, wanted) ?? otherStorageKey(workload, wanted) ?? otherDomainKey(workload, wanted);
  if (!key) return undefined;
  const { restoring, entries } = await readLedger(cluster, workload);
  const isMigration = !restoring && !isMigrated(workload, spec);
  if (!isMigration && restoring?.members !== 0 && !spec.backup?.restore) return undefined;
  const [pods, claims] = await Promise.all([cluster.allPods(), readClaims(cluster)]);
  // All members have run, so this is an ordinary cluster, not a failed attempt.
  if (!restoring && claims.filter((each) => isVerified(each.claim)).length >= spec.replicas) return undefined;
  const seed = isMigration
    ? await migrationSeed(cluster, workload, claims)
    : await restoreSeed(cluster, workload, restoring, claims, workload.replicas + pods.length);
  // Later checks report why the old members do not answer.
  if (seed === "silent" && !movedKey(spec, wanted) && workload.replicas === 0) return undefined;
  if (typeof seed === "string") {
    const request = requestOf(wanted, "restore");
    const again = request && unused(request, entries);
    refuse([isMigration ? joinedProblem(key, spec, claims) : servedProblem(key, spec, claims, again)]);
    return undefined;
  }
  const discarded = claims
    .filter((each) => each.ordinal === 0 && holdsOnlyMemberData(each.claim, workload))
    .map((each) => ({ ...each, content: "copy" as const }));
  refuse(discarded.length > 0 ? await volumePermissionsProblems(cluster, ["delete"]) : []);
  return { cluster, workload, discarded, isReplaced: false, seed };
}

function movedKey(tried: EtcdSpec, wanted: EtcdSpec): string | undefined {
  if (tried.workload.kind !== wanted.workload.kind) return "workload";
  return (["name", "namespace"] as const).find((key) => tried[key] !== wanted[key]);
}

function otherDomainKey({ object }: LiveWorkload, { clusterDomain }: EtcdSpec): string | undefined {
  const advertised = /--initial-advertise-peer-urls=[^"]*?\.svc\.([^:"]+):/.exec(JSON.stringify(object.spec));
  return advertised && advertised[1] !== clusterDomain ? "clusterDomain" : undefined;
}

/** The ledger reaches the `written` phase before the first member starts. `pods`: how many exist or are requested. */
async function restoreSeed(
  cluster: KubeCluster,
  workload: LiveWorkload,
  restoring: Restore | undefined,
  claims: MemberClaim[],
  pods: number,
): Promise<Seed | "unproven"> {
  if (restoring?.members !== 0 || restoring.phase === "written" || pods > 0) return "unproven";
  const isCopy = ({ claim, ordinal }: MemberClaim): boolean =>
    !isFilled(claim) &&
    (isUnbound(claim) || (ordinal === 0 && restoring.phase === "emptied" && holdsOnlyMemberData(claim, workload)));
  if (!claims.every(isCopy)) return "unproven";
  const names = recoveryClaimNames(cluster.spec);
  const trials = await Promise.all(names.map((name) => cluster.get("v1", "PersistentVolumeClaim", name)));
  return { trials: trials.filter((each) => each !== undefined) };
}

/** A learner holds only a copy of the voters' data. */
async function migrationSeed(
  cluster: KubeCluster,
  workload: LiveWorkload,
  claims: MemberClaim[],
): Promise<Seed | "unproven" | "silent"> {
  const { spec } = cluster;
  const first = claims.find(({ ordinal }) => ordinal === 0)?.claim;
  if (first && (isFilled(first) || !(isUnbound(first) || holdsOnlyMemberData(first, workload)))) return "unproven";
  if (workload.replicas > 1 || claims.some(({ claim }) => claim !== first && isVerified(claim))) return "unproven";
  const members = await listMembers(cluster, workload);
  if (!members) return "silent";
  const own = members.filter((member) => ordinalInAnyDomain(spec, member) !== undefined);
  if (own.length > 1 || own.some(({ isLearner }) => !isLearner)) return "unproven";
  // The PVC is annotated before the promotion, so a member that is no longer listed may have been a voter.
  if (first && isVerified(first) && own.length === 0) return "unproven";
  // `migrate` may have been changed to name a different StatefulSet from the one that the learner joined.
  const bootstrap = await cluster.platform.members.bootstrap!(spec);
  const isSameEtcd = members.some(({ peerUrls }) => bootstrap?.ETCD_INITIAL_CLUSTER?.includes(peerUrls[0]!));
  if (own.length === 0 && workload.replicas > 0 && !isSameEtcd) return "unproven";
  return { learner: own[0] && { id: own[0].id, name: memberName(spec, 0) } };
}

/**
 * Retries, so that one slow answer does not lead to the advice to abort the migration. Without a pod, that advice is
 * never given.
 */
async function listMembers(cluster: KubeCluster, { replicas }: LiveWorkload): Promise<Member[] | undefined> {
  if (replicas === 0) return cluster.members([]).catch(tolerate("no-answer"));
  const ask = async () => ({ done: await cluster.members([]) });
  return cluster.wait("ETCD_MIGRATION_BLOCKED", "the old members to answer", ask, { deadlineMs: ANSWER_MS });
}

/** `again`: the request that restores the snapshot once more. */
function servedProblem(key: string, spec: EtcdSpec, claims: MemberClaim[], again: Request | undefined): CodedProblem {
  const { namespace, name, workload } = spec;
  const commands = [
    `${workload.kind.toLowerCase()} ${name}`,
    `job ${restoreJobName(spec)} --ignore-not-found`,
    `pvc ${[...namesOf(claims), ...recoveryClaimNames(spec)].join(" ")} --ignore-not-found`,
    `configmap ${bootstrapName(spec)}`,
  ].map((objects) => `\`kubectl -n ${namespace} delete ${objects}\``);
  const rule = `this change needs new volumes, but ${memberName(spec, 0)} may have served the restored data, and clients may have written to it, or its volume already had other data`;
  const setting = again ? ` with ${requestText(again)}` : "";
  const fix = `If you need no such writes, and the snapshot still exists, run ${commands.join(", ")}, and then the update${setting}, which restores it again. Otherwise save a snapshot of that member first (etcdctl snapshot save)`;
  return codedProblem("ETCD_OLD_VOLUMES_FOUND", key, undefined, rule, fix);
}

function joinedProblem(key: string, spec: EtcdSpec, claims: MemberClaim[]): CodedProblem {
  const names = claims.length > 0 ? namesOf(claims) : [claimName(spec, 0)];
  const rule = `this change needs new members, and nothing proves that StatefulSet ${spec.migrate!.statefulSet} can run without the current ones`;
  const fix = `If its members do not answer, bring them back. Otherwise abort the migration with \`pulumi destroy\`, which safely removes the new members (docs/migrate.md), run \`kubectl -n ${spec.namespace} delete pvc ${names.join(" ")} --ignore-not-found\`, and then the update again`;
  return codedProblem("ETCD_MIGRATION_BLOCKED", key, undefined, rule, fix);
}
