import * as pulumi from "@pulumi/pulumi";
import {
  applicationSecrets,
  certificateOf,
  type EtcdSpec,
  endpointsOf,
  httpEndpointsOf,
  trustBundleName,
} from "../../config";
import type { EtcdClusterArgs } from "../arguments/args";
import { ClusterArgs } from "../arguments/cluster-args";
import { originsOf } from "../arguments/detached";
import { mapInput } from "../arguments/inputs";
import { warningText } from "../arguments/key-prefix";
import { assertShape } from "../arguments/limits";
import { takeArguments } from "../arguments/origins";
import type { Inferring, TlsOutput } from "../arguments/tls-types";
import type { EtcdClient, EtcdClientOptions } from "../certificates/client-types";
import { componentOptions } from "../options/component-options";
import { unprovenNamespaces } from "../options/namespace-deletion";
import { protectOf } from "../options/protect-option";
import { withChildAliases } from "../resources/child-aliases";
import { providerOf } from "../resources/connection";
import { dependingOn } from "../resources/depending-on";
import { ifPresent } from "../resources/known";
import { replacesNamespace } from "../resources/namespace-origin";
import { ObjectParent } from "../resources/object-parent";
import { lastOperation } from "../resources/rollout-outputs";
import { CLUSTER_LOSS } from "../state/deletable-namespace";
import type { Condition, LastOperation, Member } from "../state/outputs";
import { declareChildren } from "./children";
import { Clients } from "./clients";
import { declareOnce } from "./declared";
import { lastSpecOf } from "./last-spec";
import { asApplied } from "./left-out";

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
    assertShape(name, args);
    // The arguments without their dependencies, which the children get as `dependsOn` instead.
    const detached = takeArguments(this, args);
    const { protect, ...others } = detached;
    const validated = ClusterArgs.read(
      name,
      { ...others, protect: protectOf(this, protect) },
      opts,
      (problem) => pulumi.log.warn(warningText(problem), this),
      () => lastSpecOf(this),
    );
    mapInput(validated.namespace, (namespace) =>
      declareOnce({ ...validated.withPlaceholders, namespace }, providerOf(this)),
    );
    const home = { component: name, argument: args.namespace, namespace: validated.namespace, loss: CLUSTER_LOSS };
    const { cluster, place, namespace, services, rollout, workload, membership, ready } = declareChildren(
      this,
      name,
      detached,
      validated,
      {
        replacesNamespace: replacesNamespace(args.namespace),
        unprovenNamespaces: unprovenNamespaces(home),
        copiedFiles: () => clientsOf.get(this)?.copied,
      },
    );
    this.namespace = pulumi
      .output(originsOf(args.namespace))
      .apply((origins) => dependingOn(validated.namespace, [...origins, ...namespace]));
    this.serviceName = dependingOn(validated.withPlaceholders.name, services);
    this.workloadName = dependingOn(validated.withPlaceholders.name, [workload]);
    const { tls, backup } = cluster.withPlaceholders;
    const forClients = <T>(value: pulumi.Input<T>): pulumi.Output<T> => dependingOn(value, ready);
    // If `--target` or `--exclude` skips the cluster, `applied` gives clients the values of the last update.
    const applied = asApplied(this, rollout);
    const bundleName = ifConfigured(tls, forClients(trustBundleName(validated.withPlaceholders)));
    this.trustBundleName = applied(bundleName, (spec) => spec.tls && trustBundleName(spec)) as TlsOutput<Given>;
    this.endpoints = forClients(applied(validated.urls(endpointsOf), endpointsOf));
    this.httpEndpoints = forClients(applied(validated.urls(httpEndpointsOf), httpEndpointsOf));
    this.members = forClients(membership.members);
    const secretOf = (spec: EtcdSpec): string | undefined => certificateOf(spec.tls, "client")?.secretName;
    this.clientSecretName = applied(
      ifConfigured(tls, forClients(validated.from(secretOf))),
      secretOf,
    ) as TlsOutput<Given>;
    this.clientSecretNames = applied(
      tls?.clients ? forClients(validated.from(applicationSecrets)) : {},
      applicationSecrets,
    );
    const caBundle = ifConfigured(tls, forClients(membership.caBundle));
    this.caBundle = applied(caBundle, (spec) => spec.tls && membership.caBundle) as TlsOutput<Given>;
    this.trustHoldsUntil = ifConfigured(tls, membership.horizon);
    clientsOf.set(this, new Clients(place, validated, this.caBundle, ready, applied));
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
}

/** Returns `output` only if its config section is set, so that previews of other clusters do not show it as unknown. */
function ifConfigured(section: object | undefined, output: pulumi.Output<string | undefined>) {
  return section ? output.apply((value) => value || undefined) : pulumi.output(undefined);
}
