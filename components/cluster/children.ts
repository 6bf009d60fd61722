import * as pulumi from "@pulumi/pulumi";
import { type EtcdSpec, newBackupSize } from "../../config";
import {
  CLIENT_STAGE,
  finalStage,
  neverPruned,
  PEER_STAGE,
  renderDisruptionBudget,
  renderMemberServices,
  renderNamespace,
  renderNetworkPolicy,
  renderPeerServices,
  renderServices,
  renderWorkload,
  TEMPLATE_HASH,
} from "../../manifests";
import type { EtcdClusterArgs } from "../arguments/args";
import type { ClusterArgs } from "../arguments/cluster-args";
import { offeredVersion, withKeptDefaults } from "../arguments/kept-defaults";
import { Protection } from "../options/protection";
import { connectionOf, providerRef } from "../resources/connection";
import { type ChildContext, Identity, type IdentityArgs, Membership, Rollout } from "../resources/dynamic";
import { Ownership } from "../resources/guards";
import { type ComingObject, declareObject, kubernetesResource } from "../resources/kubernetes-resource";
import { failIfOutageIsNear } from "../resources/near-outages";
import type { ObjectParent } from "../resources/object-parent";
import { findOwner } from "../resources/own-state";
import { declarePrerequisites } from "../resources/prerequisites";
import { ResourceGroup } from "../resources/resource-group";
import { stackName } from "../resources/stack-name";
import { mountedSpec, type RolloutSpec } from "../state/rollout-spec";
import { declareAuthentication } from "./authentication";
import { declareBackup, declareBackupClaim } from "./backup";
import { declareTls } from "./certificates";
import type { Clients } from "./clients";
import { withForceOnConflict } from "./force-on-conflict";
import { lastPasswordsOf, lastRestoreOf, lastRevocationsOf } from "./last-spec";
import { mayWait } from "./left-out";
import { declareMigration } from "./migration";
import { declareMonitoring } from "./monitoring";
import { unprotectIfMoved, unprotectIfReplaced } from "./replaceable";
import { existingWorkload, requireRollout, withOwner, workloadArgs } from "./workload";

/**
 * Workload fields that are derived from the etcd flags or hold the engine's bookkeeping. `pulumi preview --diff` lists
 * them when they change but hides their content, which `--json` and the state still have. The trust bundle's revision
 * stays visible, because Pulumi prints the whole object if all of its changes are hidden.
 */
const HIDDEN_IN_DIFFS = [
  "metadata.annotations",
  ...[CLIENT_STAGE, PEER_STAGE, TEMPLATE_HASH].map((name) => `spec.template.metadata.annotations["${name}"]`),
  "spec.template.spec.containers[0].volumeMounts",
  "spec.template.spec.volumes",
];

/**
 * Volume claim templates are immutable, so Pulumi would replace the workload when `storage.size` changes. Rollout
 * expands the PVCs directly instead.
 */
const IGNORED_CHANGES = ["spec.volumeClaimTemplates"];

type AboutNamespace = Pick<IdentityArgs, "replacesNamespace" | "unprovenNamespaces">;

interface Context extends AboutNamespace {
  /** The certificates whose files the program has copied with `client().files()` so far. */
  copiedFiles: () => Clients["copied"] | undefined;
}

interface Children {
  /** The arguments, with the defaults that are stored in the state. */
  cluster: ClusterArgs;
  place: ChildContext;
  namespace: ComingObject[];
  services: ComingObject[];
  rollout: Rollout;
  workload: ComingObject;
  membership: Membership;
  /** The resources that must finish before clients can connect. */
  ready: pulumi.Resource[];
}

/** Declares the resources of an `EtcdCluster`, in the order in which an update runs them. */
export function declareChildren(
  component: ObjectParent,
  name: string,
  args: EtcdClusterArgs,
  validated: ClusterArgs,
  { copiedFiles, ...aboutNamespace }: Context,
): Children {
  const own = { name, parent: component, connection: connectionOf(component, name) };
  const identity = declareIdentity(component, own, validated, {
    defaultVersion: offeredVersion(args),
    ...aboutNamespace,
  });
  // `place`: the name, parent, connection and first resource that all other children need.
  const place = { ...own, first: identity };
  // `cluster`: `validated` with the defaults that Identity keeps for this stack, such as the etcd version.
  const cluster = validated.withSpec(args, (each, spec) => withKeptDefaults(name, each, spec, identity));
  const { namespace, services, objects } = declareSupportingObjects(component, place, validated, cluster, identity);
  const prerequisites = [identity, ...namespace, ...services, ...objects];
  const { owner } = identity;
  // `leaves`: certificate fingerprints. `former`: the old CA, while a CA rotation is paused.
  const { bundle, certificates, ca, caKey, leaves, former } = declareTls(place, cluster, owner, prerequisites);
  // `awaits`: the program itself may create prerequisites, such as the issuer, so a preview may not find them yet.
  const { awaits, adopt } = cluster;
  // With TLS, that wait precedes the trust bundle.
  const awaited = bundle
    ? []
    : declarePrerequisites(name, cluster, {
        parent: component,
        connection: place.connection,
        dependsOn: prerequisites,
      });
  const needed = [...prerequisites, ...awaited, ...certificates];
  const migration = declareMigration(place, cluster, args.migrate, needed);
  const paused = former && { formerLeaf: pulumi.output(former.then(({ leaf }) => leaf)) };
  const rollout = new Rollout(
    name,
    {
      spec: cluster.spec,
      // Only in a preview that assumes some values of the spec: marks which values are not really known.
      sketch: cluster.withUnknownsMarked,
      owner,
      awaits,
      adopt,
      lastRestore: lastRestoreOf(component),
      lastRevocations: lastRevocationsOf(component),
      lastPasswords: lastPasswordsOf(component),
      // The trust bundle as it will be at the end of the update.
      settled: bundle?.finalCas,
      ca,
      caKey,
      leaves,
      ...paused,
    },
    { parent: component, connection: place.connection, dependsOn: [...needed, ...migration.resources] },
  );
  const workload = declareWorkload(component, place, cluster, rollout, owner, migration.workload);
  // Wait for the URN so that later client() calls have run.
  const copied = rollout.urn.apply(() => copiedFiles());
  const membership = new Membership(
    name,
    { spec: cluster.spec, owner, rolloutCompletedAt: rollout.completedAt, copied },
    { parent: component, connection: place.connection, dependsOn: [workload] },
  );
  const ready = [membership, ...declareAuthentication(place, cluster, membership)];
  declareAfterVerification(component, place, cluster, membership, ready);
  failIfOutageIsNear(membership);
  return { cluster, place, namespace, services, rollout, workload, membership, ready };
}

function declareIdentity(
  component: ObjectParent,
  { name, connection }: ChildContext,
  validated: ClusterArgs,
  further: Pick<IdentityArgs, "defaultVersion"> & AboutNamespace,
): Identity {
  const { withPlaceholders, adopt } = validated;
  const place = validated.from(placeOf);
  const args = {
    stack: stackName(),
    place,
    coming: validated.spec,
    createNamespace: withPlaceholders.createNamespace,
    adopt,
    ...further,
  };
  const backupSize = withPlaceholders.backup && validated.from(newBackupSize);
  const found = { knownAs: adopt && findOwner(adopt), via: providerRef(component) };
  return new Identity(name, { ...args, ...found, backupSize }, { parent: component, connection });
}

/**
 * Declares the Namespace, Services, PodDisruptionBudget and, if configured, NetworkPolicies and the backup PVC.
 * `cluster` is `validated` with the defaults that are stored in the state.
 */
function declareSupportingObjects(
  component: ObjectParent,
  place: ChildContext,
  validated: ClusterArgs,
  cluster: ClusterArgs,
  identity: Identity,
) {
  const { name } = place;
  const { existing } = identity;
  const late = unprotectIfMoved(identity);
  const namespace = validated.withPlaceholders.createNamespace
    ? [
        kubernetesResource(
          name,
          validated.object((spec) => neverPruned(renderNamespace(spec))),
          {
            parent: component,
            existing,
            late,
            dependsOn: [identity],
            // Deleting the namespace would delete the members' volumes.
            retainOnDelete: true,
            ...protection(validated.protect),
          },
          renderNamespace(validated.withPlaceholders),
        ),
      ]
    : [];
  // The other objects depend on this Service, so protecting it stops an update before any of them is replaced.
  const headless = declareObject(`${name}-pods`, validated, (spec) => renderServices(spec)[1]!, {
    parent: component,
    existing,
    late,
    dependsOn: [identity, ...namespace],
    ...protection(validated.protect),
  });
  const opts = { parent: component, existing, dependsOn: [identity, ...namespace, headless] };
  const services = [declareObject(name, validated, (spec) => renderServices(spec)[0]!, opts), headless];
  const memberServices = renderMemberServices(validated.withPlaceholders).map((_, ordinal) =>
    declareObject(`${name}-${ordinal}`, validated, (spec) => renderMemberServices(spec)[ordinal]!, opts),
  );
  const peerServices = renderPeerServices(validated.withPlaceholders).map((_, ordinal) =>
    declareObject(`${name}-${ordinal}-peer`, validated, (spec) => renderPeerServices(spec)[ordinal]!, opts),
  );
  const policies = renderNetworkPolicy(validated.withPlaceholders).map(({ metadata }, index) =>
    declareObject(
      metadata.name.replace(validated.withPlaceholders.name, () => name),
      validated,
      (spec) => renderNetworkPolicy(spec)[index]!,
      opts,
    ),
  );
  const budget = declareObject(name, validated, renderDisruptionBudget, opts);
  const claims = declareBackupClaim(name, cluster, opts);
  return { namespace, services, objects: [...memberServices, ...peerServices, ...policies, budget, ...claims] };
}

/** Declares monitoring and backups, which must wait until Membership has verified the cluster. */
function declareAfterVerification(
  component: ObjectParent,
  place: ChildContext,
  cluster: ClusterArgs,
  membership: Membership,
  ready: pulumi.Resource[],
): void {
  const { name, connection, first } = place;
  const objects = [...declareMonitoring(place, cluster, membership), ...declareBackup(place, cluster, membership)];
  const owned = { place: cluster.from(placeOf), owner: first!.owner };
  const guards =
    objects.length > 0 ? [new Ownership(name, owned, { parent: component, connection, dependsOn: objects })] : [];
  new Protection(name, {
    parent: component,
    dependsOn: [...ready, ...objects, ...guards],
    ...protection(cluster.protect),
  });
}

function declareWorkload(
  component: ObjectParent,
  place: ChildContext,
  cluster: ClusterArgs,
  rollout: Rollout,
  owner: pulumi.Output<string>,
  opts: pulumi.CustomResourceOptions,
): ComingObject {
  const revision = cluster.withPlaceholders.tls ? rollout.trustRevision : undefined;
  const render = (spec: EtcdSpec) => {
    const rendered = (trustRevision: string | undefined, rolledOut?: RolloutSpec) =>
      renderWorkload(mountedSpec(spec, rolledOut), {
        stage: finalStage(spec),
        trustRevision,
        defaults: rolledOut?.podDefaults,
      });
    return withOwner(workloadArgs(rendered, revision, rollout.spec, spec.tls?.pauseCAChange), owner);
  };
  return declareObject(
    place.name,
    cluster,
    render,
    {
      ...new ResourceGroup("EtcdWorkload", place).within,
      existing: existingWorkload(place.first!.existing, rollout, cluster),
      dependsOn: [rollout],
      hideDiffs: HIDDEN_IN_DIFFS,
      ignoreChanges: IGNORED_CHANGES,
      late: unprotectIfReplaced(rollout, cluster.withPlaceholders.workload.kind),
      ...opts,
      ...protection(cluster.protect),
    },
    (object, spec, urn) =>
      requireRollout(withForceOnConflict(object, place), rollout.spec, spec, (last) =>
        mayWait(component, urn, last, spec),
      ),
  );
}

function placeOf({ name, namespace, workload }: EtcdSpec): Pick<EtcdSpec, "name" | "namespace" | "workload"> {
  return { name, namespace, workload };
}

/** Omits `protect: false`, which would override a protection that only Pulumi's engine knows about. */
function protection(protect: boolean): { protect?: boolean } {
  return protect ? { protect } : {};
}
