import type { Unwrap } from "@pulumi/pulumi";
import { ApiObject, Chart } from "cdk8s";
import { Construct } from "constructs";
import type { EtcdClusterArgs } from "../components/arguments/args";
import { describeProblem } from "../config";
import { renderProps } from "./render-props";
import type { ClusterWarning, MissingObject } from "./types";

/** The keys of the stack config, and what the options of `pulumi-etcd-synth` say. */
export interface EtcdClusterProps extends Unwrap<Omit<EtcdClusterArgs, "protect" | "adopt">> {
  /**
   * Path of the cluster's lock file, such as `etcd.lock.json`. The objects are rendered from that file, so changed props reach
   * the cluster only through `pulumi-etcd-update`. With it, `namespace` defaults to that of the chart. See docs/gitops.md.
   */
  lock?: string | undefined;
  /** The CA certificates that members and clients trust, PEM. With `lock`, they are needed only to create the lock file. */
  ca?: string | undefined;
  /**
   * Creates the lock file, and lets members without data form a cluster. Remove it when all members run: it would also let members
   * that have lost their data begin empty. Default: false.
   */
  new?: boolean | undefined;
  /** Whether affinities, sidecars and other Kubernetes objects are checked against the schema of Kubernetes. Default: true. */
  validate?: boolean | undefined;
}

/** An etcd cluster for a cdk8s app. Set `lock`, and change the running cluster with `pulumi-etcd-update`: see docs/gitops.md. */
export class EtcdCluster extends Construct {
  /** All objects, in an order in which they can be applied. Each is a child with the id `<kind>-<name>`, such as `Service-etcd`. */
  readonly objects: ApiObject[];
  /** The StatefulSet or PetSet. */
  readonly workload: ApiObject;
  /** What the members need, but the config does not contain. Create these objects yourself. */
  readonly missing: MissingObject[];
  /** The client URL of the Service, followed by those of the members unless `service.stableEndpoints` is on. */
  readonly endpoints: string[];
  /** The same for clients that use HTTP. They differ with `settings.httpPort`. */
  readonly httpEndpoints: string[];
  /** Name of the Secret with a client certificate for the user root. Undefined without TLS. */
  readonly clientSecretName: string | undefined;
  /** Names of the Secrets of `tls.clients`, by the names of the applications. */
  readonly clientSecretNames: Record<string, string>;
  /** Name of the ConfigMap with the CAs. Undefined without TLS, or if the `ca.crt` of each Secret takes its place. */
  readonly trustBundleName: string | undefined;
  /** Accepted settings that have a risk, the known bugs of the etcd release, and props that the lock file does not have yet. */
  readonly warnings: ClusterWarning[];

  /** @throws ConfigError with every invalid key, and an error if the lock file is missing or damaged. */
  constructor(scope: Construct, id: string, props: EtcdClusterProps = {}) {
    super(scope, id);
    const { objects, missing, outputs, warnings, notices } = renderProps(props, Chart.of(this).namespace);
    for (const notice of notices) console.warn(`${this.node.path}: ${describeProblem(notice).replace(/^etcd:/, "")}`);
    this.objects = objects.map((object) => new ApiObject(this, `${object.kind}-${object.metadata.name}`, object));
    this.workload = this.objects.find(({ kind }) => kind === "StatefulSet" || kind === "PetSet")!;
    this.missing = missing;
    this.endpoints = outputs.endpoints;
    this.httpEndpoints = outputs.httpEndpoints;
    this.clientSecretName = outputs.clientSecretName;
    this.clientSecretNames = outputs.clientSecretNames;
    this.trustBundleName = outputs.trustBundleName;
    this.warnings = warnings;
  }
}
