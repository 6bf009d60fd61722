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
 * Fields of the workload that follow from its flags, or hold notes of the engine. `pulumi preview --diff` names them if they
 * change, without their content. `--json` and the state have the content. The revision of the trust bundle is not among them:
 * Pulumi prints the whole object if all of its changes are hidden.
 */
const HIDDEN_IN_DIFFS = [
  "metadata.annotations",
  ...[CLIENT_STAGE, PEER_STAGE, TEMPLATE_HASH].map((name) => `spec.template.metadata.annotations["${name}"]`),
  "spec.template.spec.containers[0].volumeMounts",
  "spec.template.spec.volumes",
];

/**
 * Kubernetes changes no claim template in a workload, so Pulumi would replace the workload if `storage.size` changes. Rollout
 * grows the volumes themselves.
 */
const IGNORED_CHANGES = ["spec.volumeClaimTemplates"];

/** Not a field, because a program that exports the component would export its fields. */
const clientsOf = new WeakMap<pulumi.Resource, Clients>();

/**
 * An etcd cluster on Kubernetes. Its TLS can be added, changed and removed while the cluster runs.
 *
 * An update goes through its children in this order: new CAs are added to the trust bundle, certificates are issued,
 * the members are restarted one at a time with the new template, and Pulumi applies the same template to the workload.
 *
 * `Given` is inferred from the arguments. `EtcdCluster<{ tls: TlsArgs }>` is the type of any cluster with TLS.
 */
export class EtcdCluster<Given = EtcdClusterArgs> extends ObjectParent {
  /**
   * The URLs for clients. With `service.stableEndpoints`, this is only the URL of the Service. Otherwise the URLs of the members
   * follow it.
   */
  readonly endpoints: pulumi.Output<string[]>;
  /** The same for clients that use HTTP instead of gRPC. They differ only with `settings.httpPort`. */
  readonly httpEndpoints: pulumi.Output<string[]>;
  /** The etcd members with their registered URLs. */
  readonly members: pulumi.Output<Member[]>;
  readonly namespace: pulumi.Output<string>;
  /** Name of the Service for clients. */
  readonly serviceName: pulumi.Output<string>;
  /** Name of the StatefulSet or PetSet. */
  readonly workloadName: pulumi.Output<string>;
  /** Name of the Secret with a client certificate for the user root. Undefined without TLS. */
  readonly clientSecretName: TlsOutput<Given>;
  /** Names of the Secrets of `tls.clients`, by the names of the applications. */
  readonly clientSecretNames: pulumi.Output<Record<string, string>>;
  /**
   * Name of the ConfigMap whose key `ca.crt` has the CA certificates that clients must trust. Undefined without TLS.
   */
  readonly trustBundleName: TlsOutput<Given>;
  /** The CA certificates that clients must trust, PEM. Undefined without TLS. */
  readonly caBundle: TlsOutput<Given>;
  /**
   * Until when the members and clients trust each other if no update runs, RFC 3339. Undefined without TLS. Updates and
   * `pulumi refresh` determine it again.
   */
  readonly trustHoldsUntil: pulumi.Output<string | undefined>;
  /**
   * The expiry of each certificate and CA, and when it is renewed and by whom. Updates and `pulumi refresh` determine
   * it again.
   */
  readonly trust: pulumi.Output<string[]>;
  /**
   * When the last good snapshot of `backup` was taken, RFC 3339. Undefined if there is none. Updates of the members and
   * `pulumi refresh` determine it again.
   */
  readonly lastBackup: pulumi.Output<string | undefined>;
  /** Conditions of the last operation, with KubeDB's condition types. */
  readonly conditions: pulumi.Output<Condition[]>;
  readonly lastOperation: pulumi.Output<LastOperation>;
  /** The same as `lastOperation.operation`, but a preview knows it. */
  readonly operation: pulumi.Output<LastOperation["operation"]>;

  /**
   * @param args The same keys as in the stack config.
   * @param opts `provider` or `providers` select the Kubernetes cluster. Default: the cluster of the stack config
   * (`kubernetes:*`), else that of kubectl. `protect` guards what `args.protect` guards.
   * @throws RunError with every invalid key, before any resource is declared.
   */
  constructor(name: string, args: Inferring<Given, EtcdClusterArgs>, opts?: pulumi.ComponentResourceOptions) {
    super(
      "etcd:index:EtcdCluster",
      name,
      {},
      componentOptions(name, withChildAliases("etcd:index:EtcdCluster", name, opts)),
    );
    const taken = takeArguments(this, args);
    const { protect, ...others } = taken;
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
    // Before the first snapshot the state lacks this output, which a preview would take for unknown.
    const lastBackup = membership.members.apply(() => ifPresent(membership.lastBackup));
    this.lastBackup = ifConfigured(backup, lastBackup);
    this.conditions = rollout.conditions;
    this.operation = rollout.operation;
    this.lastOperation = lastOperation(rollout);
    this.registerOutputs(Object.fromEntries(OUTPUTS.map((output) => [output, this[output]])));
  }

  /**
   * The endpoints and the files of an application.
   *
   * @param name Its name in `tls.clients`. Any name will do if clients need no certificate.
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
    const place = { ...own, first: identity };
    const cluster = given.withSpec(args, (each, spec) => withKeptDefaults(name, each, spec, identity));
    const { namespace, services, objects } = this.declareSupportingObjects(place, given, cluster, identity);
    const prerequisites = [identity, ...namespace, ...services, ...objects];
    const { owner } = identity;
    const { bundle, certificates, ca, caKey, leaves, former } = declareTls(place, cluster, owner, prerequisites);
    const { awaits, adopt } = cluster;
    const needed = [...prerequisites, ...certificates];
    const migration = declareMigration(place, cluster, args.migrate, needed);
    const paused = former && { formerLeaf: pulumi.output(former.then(({ leaf }) => leaf)) };
    const rollout = new Rollout(
      name,
      {
        spec: cluster.spec,
        sketch: cluster.sketch,
        owner,
        awaits,
        adopt,
        settled: bundle?.settled,
        ca,
        caKey,
        leaves,
        ...paused,
      },
      { parent: this, connection: place.connection, dependsOn: [...needed, ...migration.resources] },
    );
    const workload = this.declareWorkload(place, cluster, rollout, owner, migration.workload);
    // When Pulumi has answered, the program has declared what follows the cluster.
    const copied = rollout.urn.apply(() => clientsOf.get(this)?.copied);
    const membership = new Membership(
      name,
      { spec: cluster.spec, rolloutCompletedAt: rollout.completedAt, copied },
      { parent: this, connection: place.connection, dependsOn: [workload] },
    );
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

  /** Namespace, Services, PodDisruptionBudget, and what else the config asks for. `kept` has the defaults stored in the state. */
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
    // The other objects depend on this Service, so its protection stops an update before any of them is replaced.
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

  /** Monitoring and backups, which need a cluster that Membership has verified. */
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

/** `protect: false` would override a protection that only the engine knows of, so it is left out. */
function protection(protect: boolean): { protect?: boolean } {
  return protect ? { protect } : {};
}

/** An output of Membership that only some clusters have: previews of the others do not show it as unknown. */
function ifConfigured(section: object | undefined, output: pulumi.Output<string | undefined>) {
  return section ? output.apply((value) => value || undefined) : pulumi.output(undefined);
}
