import { randomUUID } from "node:crypto";
import { CodedError, type ConfigProblem, defaultQuota, type EtcdSpec, same, withoutCode } from "../../config";
import { early, identity as engine, failureText, Refusal } from "../../engine/driver";
import { objectsOf, ownerText } from "../../manifests";
import { CLUSTER_LOSS } from "../state/deletable-namespace";
import { renamedText } from "../state/renamed";
import { type ScriptEdition, scriptEdition } from "../upgrade/unrecorded";
import { holder } from "./access";
import { isReadOnlyPreview } from "./account";
import { type CommonInputs, ifKnown, isUnknown, type Methods, UNKNOWN } from "./base";
import { findFailedWrites } from "./failed-writes";
import { assertNamespaceStays, namespaceRefusal } from "./namespace-deletion";
import type { ProviderPorts } from "./ports";
import { checkRoute, claimPlace, type Preflight } from "./preflight";

interface IdentityInputs extends CommonInputs, Preflight, engine.Facts, ScriptEdition {
  /** Organization, project and stack: the human-readable name of the owner. */
  stack: string;
  /** Absent on hosts, where HostRollout checks the owner itself. */
  place?: engine.Facts["place"];
  createNamespace?: boolean;
  /** The previous owner from which to adopt the cluster. */
  adopt?: string;
  /** The URN in this stack's own state that has the owner named by `adopt`, if any. */
  knownAs?: string;
  /** Set by a preview: the workload's owner, which may be this same component under its old name. */
  otherOwner?: string;
  /** The owner's ID, which exists only in this stack's state. */
  ownerId?: string;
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
    const { place, stack, recorded, dryRun } = news;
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
    const spec = ifKnown(news.coming);
    const isReadOnly = early(isReadOnlyPreview(ports, news, place.namespace, session));
    if (news.replacesNamespace && (await ports.kube.workload(place as EtcdSpec)))
      throw namespaceRefusal(place.namespace, CLUSTER_LOSS);
    const isNew = olds.ownerId === undefined;
    const claim = { ...news, place, spec, owner: ownerText(stack, ownerId ?? "new"), isNew, isPreview: dryRun };
    const facts = await engine.check(ports, olds, claim).catch((error: unknown) => {
      // Only the program can look the owner up in the state.
      if (error instanceof engine.ForeignOwner && dryRun && ownerId === undefined) return error;
      throw error;
    });
    if (facts instanceof engine.ForeignOwner) return { stop: failureText(facts), otherOwner: facts.owner };
    const index = recorded?.names.indexOf(engine.workloadName(place));
    session.isUnrecorded = index === -1;
    session.recordedWorkload = recorded?.uids[index!];
    session.recorded = recorded;
    session.remakesBackupClaim = facts.remakesBackupClaim === true;
    session.seededSpec = facts.seeded && spec;
    session.previousLearner = dryRun ? facts.seeded?.learner : undefined;
    return {
      ...kept,
      ...route,
      ...facts,
      // A saved plan must let the update set it.
      ...(dryRun && !spec && { reach: UNKNOWN }),
      ...((await isReadOnly) && { readOnlyPreview: true }),
      failedWrites: spec && (await findFailedWrites(ports, objectsOf(spec), news, session)),
    };
  },

  veto: (_outputs, { replacesNamespace, place }) =>
    isUnknown(replacesNamespace) ? namespaceRefusal(place!.namespace, CLUSTER_LOSS) : undefined,

  needsApply: ({ reclaims, shares, remakesBackupClaim, seeded }) =>
    Boolean(reclaims || shares || remakesBackupClaim || seeded),

  async apply(ports, olds, news, { seededSpec: to }) {
    const owner = ownerText(news.stack, news.ownerId!);
    await engine.apply(ports!, news, to && { from: { ...to, ...olds.place }, to, owner, holder });
    return {};
  },

  inputsWithoutPlan: (olds, news) => ({
    contested: olds.contested,
    reach: olds.reach,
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
