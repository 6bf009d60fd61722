import * as pulumi from "@pulumi/pulumi";
import {
  type ConfigProblem,
  type EtcdSpec,
  type HostsAccess,
  type LeafSpec,
  type PemLeaf,
  withCode,
} from "../../config";
import { ownerText } from "../../manifests";
import type { ProviderRef } from "../providers";
import type { Condition, LastOperation, Member, NearOutages, WorkloadChange } from "../state/outputs";
import { renamedText } from "../state/renamed";
import type { RolloutSpec } from "../state/rollout-spec";
import { type DynamicOptions, EtcdDynamicResource, FirstResource } from "./dynamic-base";
import { ifPresent, knownOf } from "./known";
import { aboutProgram } from "./other-resources";
import { findOwner } from "./own-state";
import { recordedObjects } from "./recorded-objects";

export type { DynamicOptions };

/** What all children of a component need. */
export interface ChildContext extends Pick<DynamicOptions, "connection"> {
  /** The component's name. The children's names begin with it. */
  name: string;
  parent: pulumi.Resource;
  /** The child that Pulumi checks before all others. */
  first?: Identity;
}

export interface IdentityArgs {
  stack: string;
  place?: pulumi.Input<Pick<EtcdSpec, "name" | "namespace" | "workload">>;
  /** See `CommonInputs`. */
  coming?: pulumi.Input<EtcdSpec>;
  /** See `unchosenAdmission`. */
  unchosen?: ConfigProblem[] | undefined;
  createNamespace?: boolean;
  /** See `replacesNamespace`. */
  replacesNamespace?: pulumi.Input<boolean | undefined>;
  /** See `unprovenNamespaces`. */
  unprovenNamespaces?: Promise<string[]>;
  defaultVersion?: pulumi.Input<string | undefined>;
  backupSize?: pulumi.Input<string | undefined>;
  adopt?: string | undefined;
  knownAs?: pulumi.Input<string | undefined>;
  via?: Promise<ProviderRef | undefined>;
}

/** The owner of a cluster: an ID in the stack's state. */
export class Identity extends FirstResource {
  constructor(name: string, args: IdentityArgs, opts: DynamicOptions) {
    const found = {
      ownerId: undefined,
      // Never an input: in an update, Pulumi would put that in the place of an absent output.
      defaultQuota: undefined,
      rollCall: undefined,
      stop: undefined,
      otherOwner: undefined,
      contested: undefined,
      formerService: undefined,
      existing: undefined,
      failedWrites: undefined,
      recorded: args.place && recordedObjects(),
    };
    super("identity", "Identity", name, { ...args, ...found }, opts);
  }

  protected override async explain(stop: string): Promise<string> {
    const owner = await ifPresent(this.output<string>("otherOwner"));
    const knownAs = owner && (await findOwner(owner));
    return knownAs ? withCode("ETCD_NAME_IN_USE", renamedText(knownAs, (await ifPresent(this.urn))!)) : stop;
  }

  /** Whether another tool has owned fields of the workload. */
  get contested(): pulumi.Output<boolean | undefined> {
    return pulumi.output(ifPresent(this.output<boolean>("contested")));
  }

  /** See `Corrections`. */
  get formerService(): Promise<string | undefined> {
    return ifPresent(this.output<string>("formerService"));
  }

  /** The version of etcd if the arguments have none. */
  get defaultVersion(): pulumi.Output<string | undefined> {
    return this.output("defaultVersion");
  }

  /** The quota if the arguments have none. Absent: etcd's own. */
  get defaultQuota(): pulumi.Output<string | undefined> {
    return pulumi.output(ifPresent(this.output<string>("defaultQuota")));
  }

  get backupSize(): pulumi.Output<string | undefined> {
    return this.output("backupSize");
  }

  get rollCall(): pulumi.Output<boolean | undefined> {
    return this.output("rollCall");
  }

  /** The value of the workload's owner annotation. */
  get owner(): pulumi.Output<string> {
    return pulumi
      .all([this.output<string>("stack"), this.output<string>("ownerId")])
      .apply(([stack, id]) => ownerText(stack, id));
  }
}

export interface TrustBundleArgs {
  spec: pulumi.Input<EtcdSpec>;
  owner: pulumi.Input<string>;
  awaits?: boolean | undefined;
  /** The cluster's own CA, PEM. */
  ca?: pulumi.Input<string> | undefined;
  /** Identifies the key of the cluster's own CA. */
  caKey?: pulumi.Input<string> | undefined;
  /** See `lastRevocationsOf` and `lastPasswordsOf`. */
  lastRevocations?: Promise<unknown>;
  lastPasswords?: Promise<unknown>;
}

/** The CA certificates that members accept. It adds a new CA before that CA issues any certificate. */
export class TrustBundle extends EtcdDynamicResource {
  constructor(name: string, args: TrustBundleArgs, opts: DynamicOptions) {
    super("trustBundle", "TrustBundle", name, { ...args, ...aboutProgram(args), settled: undefined }, opts);
  }

  /** The spec whose issuers all members trust. */
  get spec(): pulumi.Output<EtcdSpec> {
    return this.output("spec");
  }

  /** The trust bundle as it will be at the end of the update, without CAs that no certificate needs, PEM. */
  get finalCas(): pulumi.Output<string> {
    return this.output("settled");
  }
}

/** Outputs that a preview does not know. */
const ROLLOUT_OUTPUTS = {
  operation: undefined,
  plan: undefined,
  steps: undefined,
  conditions: undefined,
  restarts: undefined,
  durationMs: undefined,
  completedAt: undefined,
  timeline: undefined,
  trustRevision: undefined,
};

/** A resource that restarts members, on Kubernetes or on hosts. */
class RolloutResource extends EtcdDynamicResource {
  declare readonly operation: pulumi.Output<LastOperation["operation"]>;
  declare readonly steps: pulumi.Output<string[]>;
  declare readonly conditions: pulumi.Output<Condition[]>;
  declare readonly restarts: pulumi.Output<LastOperation["restarts"]>;
  declare readonly durationMs: pulumi.Output<number>;
  declare readonly completedAt: pulumi.Output<string>;
  declare readonly __timeline: pulumi.Output<LastOperation["__timeline"]>;
}

export interface RolloutArgs extends TrustBundleArgs {
  /** See `ClusterArgs`. */
  sketch?: pulumi.Input<EtcdSpec | undefined>;
  adopt?: string | undefined;
  /** See `lastRestoreOf`. */
  lastRestore?: Promise<EtcdSpec | undefined>;
  /** The final trust bundle from TrustBundle, PEM. */
  settled?: pulumi.Input<string> | undefined;
  /** Fingerprints of the certificates that cert-manager does not issue, by alias. */
  leaves?: pulumi.Input<Record<string, pulumi.Input<string>>> | undefined;
  /** During a paused CA rotation: a server certificate from the previous `tls.ca`. A Pulumi secret. */
  formerLeaf?: pulumi.Input<PemLeaf | undefined>;
}

/** Restarts the members one at a time until they match the spec. */
export class Rollout extends RolloutResource {
  constructor(name: string, args: RolloutArgs, opts: DynamicOptions) {
    const secrets = args.formerLeaf && { additionalSecretOutputs: ["__formerLeaf"] };
    const outputs = { ...ROLLOUT_OUTPUTS, workloadChange: undefined, replacedWorkload: undefined };
    const inputs = { ...args, ...aboutProgram(args) };
    super("rollout", "Rollout", name, { ...inputs, ...outputs }, { ...opts, ...secrets, hideDiffs: ["cost"] });
  }

  /** The spec that all members match. */
  get spec(): pulumi.Output<RolloutSpec> {
    return this.output("spec");
  }

  /** Set if Rollout created or deleted the workload itself. Undefined in a preview of that change. */
  get workloadChange(): Promise<WorkloadChange | undefined> {
    return ifPresent(this.output<WorkloadChange>("workloadChange"));
  }

  /** The uid of a workload whose members never formed a cluster, and which Pulumi must replace. */
  get replacedWorkload(): Promise<string | undefined> {
    return ifPresent(this.output<string>("replacedWorkload"));
  }

  get trustRevision(): pulumi.Output<string | undefined> {
    return this.output("trustRevision");
  }
}

/** When the stack is destroyed, this resource removes the members from the etcd cluster that they joined. */
export class Migration extends EtcdDynamicResource {
  constructor(name: string, args: { spec: pulumi.Input<EtcdSpec> }, opts: DynamicOptions) {
    super("migration", "Migration", name, { ...args }, opts);
  }
}

export interface MembershipArgs {
  spec: pulumi.Input<EtcdSpec>;
  owner: pulumi.Input<string>;
  rolloutCompletedAt: pulumi.Input<string>;
  copied?: pulumi.Input<string[] | undefined>;
}

/** Outputs that a preview does not know. */
const VERIFIED = {
  endpoints: undefined,
  members: undefined,
  clientSecretName: undefined,
  caBundle: undefined,
  trustHoldsUntil: undefined,
  trust: undefined,
  lastBackup: undefined,
  comingHorizon: undefined,
};

/** Verifies the cluster after a rollout, and provides the component's outputs. */
export class Membership extends EtcdDynamicResource {
  declare readonly members: pulumi.Output<Member[]>;
  declare readonly trustHoldsUntil: pulumi.Output<string | undefined>;
  declare readonly trust: pulumi.Output<string[] | undefined>;
  declare readonly lastBackup: pulumi.Output<string | undefined>;

  constructor(name: string, args: MembershipArgs, opts: DynamicOptions) {
    super("membership", "Membership", name, { ...args, ...VERIFIED, drift: undefined, outages: undefined }, opts);
  }

  get caBundle(): pulumi.Output<string | undefined> {
    return this.output("caBundle");
  }

  /** `trustHoldsUntil`, or its predicted value in a preview in which this resource changes. */
  get horizon(): pulumi.Output<string | undefined> {
    const found = knownOf(this.trustHoldsUntil).then(({ known }) =>
      known ? this.trustHoldsUntil : this.output<string>("comingHorizon"),
    );
    return pulumi.output(found);
  }

  get outages(): pulumi.Output<NearOutages | undefined> {
    return this.output("outages");
  }
}

/** etcd's users and roles, and whether authentication is on. Deleting this resource changes nothing in etcd. */
export class Authentication extends EtcdDynamicResource {
  constructor(name: string, args: Pick<RolloutArgs, "spec" | "sketch" | "awaits">, opts: DynamicOptions) {
    super("authentication", "Authentication", name, { ...args }, opts);
  }
}

export interface HostRolloutArgs {
  spec: pulumi.Input<EtcdSpec>;
  access: pulumi.Input<HostsAccess>;
  defaultVersion?: pulumi.Input<string | undefined>;
  owner: pulumi.Input<string>;
  awaits?: boolean | undefined;
  ca?: pulumi.Input<string> | undefined;
  /** A Pulumi secret. */
  leaves: pulumi.Input<Record<string, { certificate: string; key: string }>>;
  /** A Pulumi secret. */
  formerLeaves?: pulumi.Input<PemLeaf[]> | undefined;
  /** See `handedApplications` and `lastOfHosts`. */
  applications?: object | undefined;
  last?: Promise<object | undefined>;
  ownServer?: pulumi.Input<LeafSpec> | undefined;
  ownCaKey?: pulumi.Input<string> | undefined;
  /** The argument with which the program issues the certificates itself. */
  issuedWith?: "tls.ca" | "caKey" | undefined;
  /** A Pulumi secret. */
  rootPassword?: pulumi.Input<string> | undefined;
  /** Only with `adopt: true`. */
  adopting?: pulumi.Input<
    { program: object; hasCaKey: boolean; ownClientName?: pulumi.Input<string | undefined> } | undefined
  >;
  hasDefaultUser?: pulumi.Input<boolean> | undefined;
}

/** Installs, restarts and verifies the members on hosts. */
export class HostRollout extends RolloutResource {
  declare readonly members: pulumi.Output<Member[]>;

  constructor(name: string, args: HostRolloutArgs, opts: DynamicOptions) {
    const outputs = {
      ...ROLLOUT_OUTPUTS,
      endpoints: undefined,
      members: undefined,
      caBundle: undefined,
      outages: undefined,
    };
    super("hosts", "HostRollout", name, { ...args, ...outputs }, { ...opts, hideDiffs: ["cost"] });
  }

  get spec(): pulumi.Output<EtcdSpec> {
    return this.output("spec");
  }

  get access(): pulumi.Output<HostsAccess> {
    return this.output("access");
  }

  /** Only with `tls.pauseCAChange`: the CAs that members accept, PEM. */
  get caBundle(): pulumi.Output<string> {
    return this.output("caBundle");
  }

  get outages(): pulumi.Output<NearOutages | undefined> {
    return this.output("outages");
  }
}
