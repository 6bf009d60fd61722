import { randomUUID } from "node:crypto";
import { CodedError, type ConfigProblem, defaultQuota, type EtcdSpec, same, withoutCode } from "../../config";
import {
  assertHistoryKept,
  assertNoStrangers,
  assertOwner,
  assertOwnNamespace,
  assertPermissions,
  assertSecuredFirst,
  Cluster,
  claimCluster,
  clearLeftPlace,
  deleteUnusedBackupClaim,
  deployedBackupSize,
  deployedVersion,
  type ExistingObjects,
  early,
  ForeignOwner,
  failureText,
  findExisting,
  foreignClaimsWarning,
  keepForeignFields,
  keptQuota,
  objectsOf,
  Refusal,
  reclaimFields,
  shareFields,
} from "../../engine";
import { fullName, ownerText } from "../../manifests";
import { CLUSTER_LOSS } from "../state/deletable-namespace";
import { renamedText } from "../state/renamed";
import { type ScriptEdition, scriptEdition } from "../upgrade/unrecorded";
import { holder } from "./access";
import { isReadOnlyPreview } from "./account";
import { type CommonInputs, ifKnown, isUnknown, type Methods } from "./base";
import { type Corrections, findCorrections, seededLine } from "./corrections";
import { findFailedWrites } from "./failed-writes";
import { assertUnmoved } from "./moved";
import { assertNamespaceStays } from "./namespace-deletion";
import type { ProviderPorts } from "./ports";
import { checkRoute, claimPlace, type Preflight, reviewWorkload } from "./preflight";
import { namespaceRefusal } from "./replacements";

interface IdentityInputs extends CommonInputs, Preflight, Corrections, ScriptEdition {
  /** Organization, project and stack: the human-readable name of the owner. */
  stack: string;
  /** Where the cluster runs. Absent on hosts, where HostRollout checks the owner itself. */
  place?: Pick<EtcdSpec, "name" | "namespace" | "workload">;
  createNamespace?: boolean;
  /** The previous owner from which to adopt the cluster. */
  adopt?: string;
  /** Set by `check`: whether this update adopts the cluster. */
  adopts?: boolean;
  /** The URN in this stack's own state that has the owner named by `adopt`, if any. */
  knownAs?: string;
  /** Set by a preview: the workload's owner, which may be this same component under its old name. */
  otherOwner?: string;
  /** The owner's ID, which exists only in this stack's state. */
  ownerId?: string;
  /**
   * The etcd version to use if the arguments have none. The program passes the package's default; `check` prefers the
   * version in the state, then that of a running cluster. It is kept while `version` is set, so that a revert returns
   * to it.
   */
  defaultVersion?: string;
  /** Set by `check`: the default for `settings.quota`. Absent if that is etcd's own. */
  defaultQuota?: string | undefined;
  /**
   * The default for `backup.volume.size`. The program passes one for a new volume; `check` prefers an existing PVC's
   * size.
   */
  backupSize?: string;
  /** On hosts: see `unchosenAdmission`. */
  unchosen?: ConfigProblem[] | undefined;
  /**
   * Set by `check` in a read-only preview. An update never sets it, so Pulumi rejects a plan saved by such a preview
   * before changing anything.
   */
  readOnlyPreview?: true;
}

/**
 * The owner of the cluster: an ID that is created with the stack's state and survives a rename of the stack, project or
 * backend. It is the cluster's first resource, so that an update of another stack's cluster fails before it changes
 * anything.
 */
export const identity: Methods<IdentityInputs, ProviderPorts | undefined> = {
  id: ({ ownerId }) => ownerId!,

  async check(ports, olds, news, session) {
    const { command } = session;
    const { place, stack, adopt, createNamespace, defaultVersion, backupSize, dryRun } = news;
    const knownAs = ifKnown(news.knownAs);
    if (knownAs && olds.ownerId === undefined)
      throw new CodedError("ETCD_NAME_IN_USE", renamedText(knownAs, news.resourceUrn));
    // A preview must not generate an ID, because the update would generate a different one.
    const ownerId = olds.ownerId ?? (dryRun ? undefined : randomUUID());
    const kept = ownerId === undefined ? {} : { ownerId };
    if (news.unchosen && olds.ownerId === undefined) throw new Refusal(news.unchosen.map(withoutCode));
    if (!place) return { ...kept, ...scriptEdition(olds) };
    if (!ports) return kept;
    await assertNamespaceStays({
      stack,
      namespace: place.namespace,
      urns: news.unprovenNamespaces,
      loss: CLUSTER_LOSS,
    });
    claimPlace(ports, place, news, command);
    const route = await checkRoute(olds, news, () => ports.kube.workload(place as EtcdSpec), command);
    if (route.stop) return { ...kept, ...route };
    const coming = ifKnown(news.coming);
    // Check permissions now, because Pulumi writes the Services before it checks Rollout.
    if (!dryRun && coming) await assertPermissions(new Cluster(ports, coming));
    const isReadOnly = early(isReadOnlyPreview(ports, news, place.namespace, session));
    if (createNamespace && olds.ownerId === undefined) await assertOwnNamespace(ports, place);
    const owner = ownerText(stack, ownerId ?? "new");
    const live = early(ports.kube.workload(place as EtcdSpec));
    const strangers = coming && early(assertNoStrangers(new Cluster(ports, coming)));
    const existing = early(existingOf(ports, olds, news));
    const corrections = early(findCorrections(ports, olds, coming, { owner, recorded: news.recorded }));
    if (news.replacesNamespace && (await live)) throw namespaceRefusal(place.namespace, CLUSTER_LOSS);
    const step = await claimCluster(ports, place, { owner, adopt }).catch((error: unknown) => {
      // Only the program can look the owner up in the state.
      if (error instanceof ForeignOwner && dryRun && ownerId === undefined) return error;
      throw error;
    });
    if (step instanceof ForeignOwner) return { stop: failureText(step), otherOwner: step.owner };
    if (step !== undefined && dryRun) ports.report.plan([step]);
    const foreign = !(await live) && (await foreignClaimsWarning(new Cluster(ports, place as EtcdSpec)));
    if (foreign) ports.report.warn(foreign);
    const workloadName = fullName({ kind: place.workload.kind, metadata: place });
    session.isUnrecorded = news.recorded?.names.includes(workloadName) === false;
    if (session.isUnrecorded) assertOwner(place, { owner }, await live);
    session.recordedWorkload = news.recorded?.uids[news.recorded.names.indexOf(workloadName)];
    session.recorded = news.recorded;
    const adopts = step !== undefined;
    if (coming) await assertHistoryKept(new Cluster(ports, coming), olds.ownerId === undefined);
    if (coming) await assertSecuredFirst(new Cluster(ports, coming));
    await strangers;
    // This cannot be in `apply`: Pulumi also writes objects in updates where this resource has no diff.
    if (dryRun === false && news.coming) {
      await existing;
      await keepForeignFields(ports, objectsOf(news.coming), news.recorded);
    }
    const isOpen = defaultVersion !== undefined && (olds.defaultVersion === undefined || adopts);
    const running = isOpen ? await deployedVersion(ports, place) : undefined;
    const isKnown = olds.ownerId !== undefined && !adopts && !session.isUnrecorded;
    const lastQuota = isKnown ? { quota: olds.defaultQuota } : undefined;
    const isSizeOpen = backupSize !== undefined && (olds.backupSize === undefined || adopts);
    const { formerService, backupClass, seeded, ...found } = await corrections;
    if (olds.place && !formerService) await assertUnmoved(ports, olds.place, place, coming, news.recorded);
    // Pulumi may ignore the StorageClass of a PVC that it imported, and would then not recreate the PVC.
    const isImported = Object.keys((await existing) ?? {}).some((key) => key.startsWith("PersistentVolumeClaim"));
    const remakesBackupClaim = isImported ? undefined : found.remakesBackupClaim;
    session.remakesBackupClaim = remakesBackupClaim === true;
    session.seededSpec = seeded && coming;
    session.previousLearner = dryRun ? seeded?.learner : undefined;
    if (seeded && dryRun) ports.report.plan([seededLine(olds.place!)]);
    return {
      ...kept,
      ...route,
      seeded,
      formerService,
      backupClass,
      remakesBackupClaim,
      ...reviewWorkload(ports, place, await live, olds, news),
      ...((await isReadOnly) && { readOnlyPreview: true }),
      adopts,
      existing: await existing,
      failedWrites: coming && (await findFailedWrites(ports, objectsOf(coming), news, session)),
      defaultVersion: running ?? defaultVersion,
      ...(coming && { defaultQuota: await keptQuota(new Cluster(ports, coming), lastQuota) }),
      backupSize: (isSizeOpen ? await deployedBackupSize(ports, place) : undefined) ?? backupSize,
    };
  },

  veto: (_outputs, { replacesNamespace, place }) =>
    isUnknown(replacesNamespace) ? namespaceRefusal(place!.namespace, CLUSTER_LOSS) : undefined,

  needsApply: ({ reclaims, shares, remakesBackupClaim, seeded }) =>
    Boolean(reclaims || shares || remakesBackupClaim || seeded),

  async apply(ports, olds, { place, stack, ownerId, reclaims, shares, remakesBackupClaim }, { seededSpec: spec }) {
    if (spec)
      await clearLeftPlace(ports!, { ...spec, ...olds.place }, spec, { owner: ownerText(stack, ownerId!), holder });
    if (remakesBackupClaim) await deleteUnusedBackupClaim(ports!, place!);
    if (reclaims) await reclaimFields(ports!, place!);
    // Pulumi may write the workload in an update without a rollout, for example after the stack is renamed.
    if (shares) await shareFields(ports!, place!);
    return {};
  },

  inputsWithoutPlan: (olds, news) => ({
    contested: olds.contested,
    existing: olds.existing,
    defaultVersion: olds.defaultVersion ?? news.defaultVersion,
    defaultQuota: olds.ownerId === undefined ? news.coming && defaultQuota(news.coming) : olds.defaultQuota,
    backupSize: news.backupSize && (olds.backupSize ?? news.backupSize),
  }),

  // New values must reach the outputs, because a preview treats a missing output, and all that depends on it, as unknown.
  diff: (olds, news) =>
    olds.stack !== news.stack ||
    olds.defaultVersion !== news.defaultVersion ||
    olds.defaultQuota !== news.defaultQuota ||
    olds.backupSize !== news.backupSize ||
    olds.rollCall !== news.rollCall ||
    olds.stop !== news.stop ||
    olds.contested !== news.contested ||
    !same(olds.existing, news.existing) ||
    ((olds.formerService ?? news.formerService) !== undefined && !same(olds.place, news.place)) ||
    news.remakesBackupClaim === true ||
    news.seeded !== undefined ||
    news.failedWrites !== undefined ||
    news.reclaims === true ||
    news.adopts === true,
};

async function existingOf(
  ports: ProviderPorts,
  { existing: before, ownerId }: Partial<IdentityInputs>,
  { coming, recorded }: IdentityInputs,
): Promise<ExistingObjects | undefined> {
  const spec = ifKnown(coming);
  return spec ? findExisting(ports, objectsOf(spec), { recorded, before, isNew: ownerId === undefined }) : before;
}
