import * as pulumi from "@pulumi/pulumi";
import {
  applicationSecrets,
  certificateOf,
  type EtcdSpec,
  endpointsOf,
  httpEndpointsOf,
  newBackupSize,
  trustBundleName,
} from "../../config";
import {
  CLIENT_STAGE,
  finalStage,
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
import { ClusterArgs } from "../arguments/cluster-args";
import { originsOf } from "../arguments/detached";
import { mapInput } from "../arguments/inputs";
import { offeredVersion, withKeptDefaults } from "../arguments/kept-defaults";
import { warningText } from "../arguments/key-prefix";
import { takeArguments } from "../arguments/origins";
import type { Inferring, TlsOutput } from "../arguments/tls-types";
import type { EtcdClient, EtcdClientOptions } from "../certificates/client-types";
import { componentOptions } from "../options/component-options";
import { protectOf } from "../options/protect-option";
import { Protection } from "../options/protection";
import { withChildAliases } from "../resources/child-aliases";
import { connectionOf, providerOf, providerRef } from "../resources/connection";
import { dependingOn } from "../resources/depending-on";
import { type ChildContext, Identity, type IdentityArgs, Membership, Rollout } from "../resources/dynamic";
import { ifPresent } from "../resources/known";
import { type ComingObject, declareObject, kubernetesResource } from "../resources/kubernetes-resource";
import { replacesNamespace } from "../resources/namespace-origin";
import { ObjectParent } from "../resources/object-parent";
import { findOwner } from "../resources/own-state";
import { ResourceGroup } from "../resources/resource-group";
import { lastOperation, stackName } from "../resources/rollout-outputs";
import type { Condition, LastOperation, Member } from "../state/outputs";
import { mountedSpec, type RolloutSpec } from "../state/rollout-spec";
import { declareAuthentication } from "./authentication";
import { declareBackup, declareBackupClaim } from "./backup";
import { declareTls } from "./certificates";
import { Clients } from "./clients";
import { declareOnce } from "./declared";
import { withForceOnConflict } from "./force-on-conflict";
import { lastSpecOf } from "./last-spec";
import { asApplied, mayWait } from "./left-out";
import { declareMigration } from "./migration";
import { declareMonitoring } from "./monitoring";
import { failIfOutageIsNear } from "./near-outages";
import { unprotectIfMoved, unprotectIfReplaced } from "./replaceable";
import { existingWorkload, requireRollout, withOwner, workloadArgs } from "./workload";

const OUTPUTS = [
  "endpoints",
  "members",
  "namespace",
  "serviceName",
  "workloadName",
  "clientSecretName",
  "clientSecretNames",
  "trustBundleName",
  "caBundle",
  "trustHoldsUntil",
  "trust",
  "lastBackup",
  "conditions",
  "lastOperation",
] as const;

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

/** Kept outside the class, because a program that exports the component would export all of its fields. */
const clientsOf = new WeakMap<pulumi.Resource, Clients>();

/**
 * An etcd cluster on Kubernetes. TLS can be added, changed and removed while the cluster runs.
 *
 * An update runs in this order: new CAs are added to the trust bundle, certificates are issued, the members are
 * restarted one at a time with the new pod template, and Pulumi applies that same template to the workload.
 *
 * `Given` is inferred from the arguments. `EtcdCluster<{ tls: TlsArgs }>` is the type of any cluster with TLS.
 */
export class EtcdCluster<Given = EtcdClusterArgs> extends ObjectParent {
  /**
   * The client URLs: the URL of the Service, followed by the URL of each member. With `service.stableEndpoints`, only
   * the URL of the Service.
   */
  readonly endpoints: pulumi.Output<string[]>;
  /** The URLs for clients that use HTTP instead of gRPC. Same as `endpoints` unless `settings.httpPort` is set. */
  readonly httpEndpoints: pulumi.Output<string[]>;
  /** The etcd members with their registered URLs. */
  readonly members: pulumi.Output<Member[]>;
  /** The Kubernetes namespace of the cluster. */
  readonly namespace: pulumi.Output<string>;
  /** Name of the client Service. */
  readonly serviceName: pulumi.Output<string>;
  /** Name of the StatefulSet or PetSet. */
  readonly workloadName: pulumi.Output<string>;
  /** Name of the Secret with a client certificate for the `root` user. Undefined without TLS. */
  readonly clientSecretName: TlsOutput<Given>;
  /** Names of the Secrets for `tls.clients`, keyed by application name. */
  readonly clientSecretNames: pulumi.Output<Record<string, string>>;
  /** Name of the ConfigMap whose `ca.crt` key holds the CA certificates that clients must trust. Undefined without TLS. */
  readonly trustBundleName: TlsOutput<Given>;
  /** The CA certificates that clients must trust, PEM. Undefined without TLS. */
  readonly caBundle: TlsOutput<Given>;
  /**
   * The time until which members and clients keep trusting each other if no update runs, RFC 3339. Undefined without
   * TLS. Recomputed by updates and by `pulumi refresh`.
   */
  readonly trustHoldsUntil: pulumi.Output<string | undefined>;
  /**
   * When each certificate and CA expires, when it is renewed, and what renews it. Recomputed by updates and by
   * `pulumi refresh`.
   */
  readonly trust: pulumi.Output<string[]>;
  /**
   * The time of the last successful `backup` snapshot, RFC 3339. Undefined if there is none. Recomputed by
   * `pulumi refresh` and by updates that change the members.
   */
  readonly lastBackup: pulumi.Output<string | undefined>;
  /** Status conditions of the last operation, using KubeDB's condition types. */
  readonly conditions: pulumi.Output<Condition[]>;
  /** The last operation on the members: its kind, steps, restarts and duration. */
  readonly lastOperation: pulumi.Output<LastOperation>;
  /** Same as `lastOperation.operation`, but already known during a preview. */
  readonly operation: pulumi.Output<LastOperation["operation"]>;

  /**
   * @param args The same keys as in the stack config.
   * @param opts `provider` or `providers` select the Kubernetes cluster. The default is the cluster in the stack config
   * (`kubernetes:*`), or else kubectl's current context. `protect` protects the same resources as `args.protect`.
   * @throws RunError listing every invalid key, before any resource is declared.
   */
  constructor(name: string, args: Inferring<Given, EtcdClusterArgs>, opts?: pulumi.ComponentResourceOptions) {
    super(
      "etcd:index:EtcdCluster",
      name,
      {},
      componentOptions(name, withChildAliases("etcd:index:EtcdCluster", name, opts)),
    );
    // `taken`: the arguments without their dependencies, which the children get as `dependsOn` instead.
    const taken = takeArguments(this, args);
    const { protect, ...others } = taken;
    // `given`: the validated arguments. `given.shape` is the spec as a plain value, with placeholders for Outputs.
    const given = ClusterArgs.read(
      name,
      { ...others, protect: protectOf(this, protect) },
      opts,
      (problem) => pulumi.log.warn(warningText(problem), this),
      () => lastSpecOf(this),
    );
    mapInput(given.namespace, (namespace) => declareOnce({ ...given.shape, namespace }, providerOf(this)));
    const { cluster, place, namespace, services, rollout, workload, membership, ready } = this.declareChildren(
      name,
      taken,
      given,
      replacesNamespace(args.namespace),
    );
    this.namespace = pulumi
      .output(originsOf(args.namespace))
      .apply((origins) => dependingOn(given.namespace, [...origins, ...namespace]));
    this.serviceName = dependingOn(given.shape.name, services);
    this.workloadName = dependingOn(given.shape.name, [workload]);
    const { tls, backup } = cluster.shape;
    const forClients = <T>(value: pulumi.Input<T>): pulumi.Output<T> => dependingOn(value, ready);
    // If `--target` or `--exclude` skips the cluster, `applied` gives clients the values of the last update.
    const applied = asApplied(this, rollout);
    const bundleName = ifConfigured(tls, forClients(trustBundleName(given.shape)));
    this.trustBundleName = applied(bundleName, (spec) => spec.tls && trustBundleName(spec)) as TlsOutput<Given>;
    this.endpoints = forClients(applied(given.urls(endpointsOf), endpointsOf));
    this.httpEndpoints = forClients(applied(given.urls(httpEndpointsOf), httpEndpointsOf));
    this.members = forClients(membership.members);
    const secretOf = (spec: EtcdSpec): string | undefined => certificateOf(spec.tls, "client")?.secretName;
    this.clientSecretName = applied(ifConfigured(tls, forClients(given.from(secretOf))), secretOf) as TlsOutput<Given>;
    this.clientSecretNames = applied(
      tls?.clients ? forClients(given.from(applicationSecrets)) : {},
      applicationSecrets,
    );
    const caBundle = ifConfigured(tls, forClients(membership.caBundle));
    this.caBundle = applied(caBundle, (spec) => spec.tls && membership.caBundle) as TlsOutput<Given>;
    this.trustHoldsUntil = ifConfigured(tls, membership.horizon);
    clientsOf.set(this, new Clients(place, given, this.caBundle, ready, applied));
    this.trust = membership.trust.apply((lines) => lines ?? []);
    // The state lacks this output until the first snapshot, and a preview would treat it as unknown.
    const lastBackup = membership.members.apply(() => ifPresent(membership.lastBackup));
    this.lastBackup = ifConfigured(backup, lastBackup);
    this.conditions = rollout.conditions;
    this.operation = rollout.operation;
    this.lastOperation = lastOperation(rollout);
    this.registerOutputs(Object.fromEntries(OUTPUTS.map((output) => [output, this[output]])));
  }

  /**
   * Returns what an application needs to connect: endpoints, a volume, and its certificate files.
   *
   * @param name The application's name in `tls.clients`. Any name works if clients need no certificate.
   * @throws RunError if the members would not accept the application.
   */
  client(name: string, options?: EtcdClientOptions): EtcdClient {
    return clientsOf.get(this)!.of(name, options);
  }

  private declareChildren(
    name: string,
    args: EtcdClusterArgs,
    given: ClusterArgs,
    replacesNamespace: IdentityArgs["replacesNamespace"],
  ) {
    const own = { name, parent: this, connection: connectionOf(this, name) };
    const identity = this.declareIdentity(own, given, { defaultVersion: offeredVersion(args), replacesNamespace });
    // `place`: the name, parent, connection and first resource that all other children need.
    const place = { ...own, first: identity };
    // `cluster`: `given` with the defaults that Identity keeps for this stack, such as the etcd version.
    const cluster = given.withSpec(args, (each, spec) => withKeptDefaults(name, each, spec, identity));
    const { namespace, services, objects } = this.declareSupportingObjects(place, given, cluster, identity);
    const prerequisites = [identity, ...namespace, ...services, ...objects];
    const { owner } = identity;
    // `leaves`: certificate fingerprints. `former`: the old CA, while a CA rotation is paused.
    const { bundle, certificates, ca, caKey, leaves, former } = declareTls(place, cluster, owner, prerequisites);
    // `awaits`: the program itself may create prerequisites, such as the issuer, so a preview may not find them yet.
    const { awaits, adopt } = cluster;
    const needed = [...prerequisites, ...certificates];
    const migration = declareMigration(place, cluster, args.migrate, needed);
    const paused = former && { formerLeaf: pulumi.output(former.then(({ leaf }) => leaf)) };
    const rollout = new Rollout(
      name,
      {
        spec: cluster.spec,
        // Only in a preview that assumes some values of the spec: marks which values are not really known.
        sketch: cluster.sketch,
        owner,
        awaits,
        adopt,
        // The trust bundle as it will be at the end of the update.
        settled: bundle?.settled,
        ca,
        caKey,
        leaves,
        ...paused,
      },
      { parent: this, connection: place.connection, dependsOn: [...needed, ...migration.resources] },
    );
    const workload = this.declareWorkload(place, cluster, rollout, owner, migration.workload);
    // Wait for the URN so that later client() calls have run.
    const copied = rollout.urn.apply(() => clientsOf.get(this)?.copied);
    const membership = new Membership(
      name,
      { spec: cluster.spec, rolloutCompletedAt: rollout.completedAt, copied },
      { parent: this, connection: place.connection, dependsOn: [workload] },
    );
    // `ready`: the resources that must finish before clients can connect.
    const ready = [membership, ...declareAuthentication(place, cluster, membership)];
    this.declareAfterVerification(place, cluster, membership, ready);
    failIfOutageIsNear(membership);
    return { cluster, place, namespace, services, rollout, workload, membership, ready };
  }

  private declareIdentity(
    { name, connection }: ChildContext,
    cluster: ClusterArgs,
    further: Pick<IdentityArgs, "defaultVersion" | "replacesNamespace">,
  ): Identity {
    const { shape, adopt, spec: coming } = cluster;
    const place = cluster.from(({ name, namespace, workload }) => ({ name, namespace, workload }));
    const args = { stack: stackName(), place, coming, createNamespace: shape.createNamespace, adopt, ...further };
    const backupSize = shape.backup && cluster.from(newBackupSize);
    const found = { knownAs: adopt && findOwner(adopt), via: providerRef(this) };
    return new Identity(name, { ...args, ...found, backupSize }, { parent: this, connection });
  }

  /**
   * Declares the Namespace, Services, PodDisruptionBudget and, if configured, NetworkPolicies and the backup PVC.
   * `kept` is `cluster` with the defaults that are stored in the state.
   */
  private declareSupportingObjects(place: ChildContext, cluster: ClusterArgs, kept: ClusterArgs, identity: Identity) {
    const { name } = place;
    const { existing } = identity;
    const late = unprotectIfMoved(identity);
    const namespace = cluster.shape.createNamespace
      ? [
          kubernetesResource(
            name,
            cluster.object(renderNamespace),
            {
              parent: this,
              existing,
              late,
              dependsOn: [identity],
              // Deleting the namespace would delete the members' volumes.
              retainOnDelete: true,
              ...protection(cluster.protect),
            },
            renderNamespace(cluster.shape),
          ),
        ]
      : [];
    // The other objects depend on this Service, so protecting it stops an update before any of them is replaced.
    const headless = declareObject(`${name}-pods`, cluster, (spec) => renderServices(spec)[1]!, {
      parent: this,
      existing,
      late,
      dependsOn: [identity, ...namespace],
      ...protection(cluster.protect),
    });
    const opts = { parent: this, existing, dependsOn: [identity, ...namespace, headless] };
    const services = [declareObject(name, cluster, (spec) => renderServices(spec)[0]!, opts), headless];
    const memberServices = renderMemberServices(cluster.shape).map((_, ordinal) =>
      declareObject(`${name}-${ordinal}`, cluster, (spec) => renderMemberServices(spec)[ordinal]!, opts),
    );
    const peerServices = renderPeerServices(cluster.shape).map((_, ordinal) =>
      declareObject(`${name}-${ordinal}-peer`, cluster, (spec) => renderPeerServices(spec)[ordinal]!, opts),
    );
    const policies = renderNetworkPolicy(cluster.shape).map(({ metadata }, index) =>
      declareObject(
        metadata.name.replace(cluster.shape.name, () => name),
        cluster,
        (spec) => renderNetworkPolicy(spec)[index]!,
        opts,
      ),
    );
    const budget = declareObject(name, cluster, renderDisruptionBudget, opts);
    const claims = declareBackupClaim(name, kept, opts);
    return { namespace, services, objects: [...memberServices, ...peerServices, ...policies, budget, ...claims] };
  }

  /** Declares monitoring and backups, which must wait until Membership has verified the cluster. */
  private declareAfterVerification(
    place: ChildContext,
    cluster: ClusterArgs,
    membership: Membership,
    ready: pulumi.Resource[],
  ): void {
    const { name } = place;
    const dependsOn = [
      ...ready,
      ...declareMonitoring(place, cluster, membership),
      ...declareBackup(place, cluster, membership),
    ];
    new Protection(name, { parent: this, dependsOn, ...protection(cluster.protect) });
  }

  private declareWorkload(
    place: ChildContext,
    cluster: ClusterArgs,
    rollout: Rollout,
    owner: pulumi.Output<string>,
    opts: pulumi.CustomResourceOptions,
  ): ComingObject {
    const revision = cluster.shape.tls ? rollout.trustRevision : undefined;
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
        late: unprotectIfReplaced(rollout, cluster.shape.workload.kind),
        ...opts,
        ...protection(cluster.protect),
      },
      (object, spec, urn) =>
        requireRollout(withForceOnConflict(object, place), rollout.spec, spec, (last) =>
          mayWait(this, urn, last, spec),
        ),
    );
  }
}

/** Omits `protect: false`, which would override a protection that only Pulumi's engine knows about. */
function protection(protect: boolean): { protect?: boolean } {
  return protect ? { protect } : {};
}

/** Returns `output` only if its config section is set, so that previews of other clusters do not show it as unknown. */
function ifConfigured(section: object | undefined, output: pulumi.Output<string | undefined>) {
  return section ? output.apply((value) => value || undefined) : pulumi.output(undefined);
}
