import type { Unwrap } from "@pulumi/pulumi";
import { ApiObject, App, Chart } from "cdk8s";
import { Construct } from "constructs";
import type { EtcdClusterArgs } from "../components/arguments/args";
import { CDK8S_TERMS, describeProblem, type EtcdSpec, withTerms } from "../config";
import { forFolder } from "./helm";
import { refuseRenaming, workloadFile } from "./kustomize";
import { renderProps } from "./render-props";
import type { ClusterWarning, MissingObject } from "./types";

/** The keys of the stack config, plus the equivalents of the `pulumi-etcd-synth` options. */
export interface EtcdClusterProps extends Unwrap<Omit<EtcdClusterArgs, "protect" | "adopt">> {
  /**
   * Path of the cluster's lock file, such as `etcd.lock.json`. The objects are rendered from this file, so changed
   * props reach the cluster only through `pulumi-etcd-update`. `namespace` defaults to the chart's namespace. See docs/gitops.md.
   */
  lock: string;
  /** The CA certificates that members and clients trust, PEM. They are needed only to create the lock file. */
  ca?: string | undefined;
  /**
   * Creates the lock file, and lets members without data form a new cluster. Remove it once all members are running,
   * because it would also let members that have lost their data start empty. Default: false.
   */
  new?: boolean | undefined;
  /** Whether to validate affinities, sidecars and other Kubernetes fields against the Kubernetes schema. Default: true. */
  validate?: boolean | undefined;
}

/** An etcd cluster for a cdk8s app. Change the running cluster with `pulumi-etcd-update`: see docs/gitops.md. */
export class EtcdCluster extends Construct {
  /** All objects, in an order in which they can be applied. Each is a child with the id `<kind>-<name>`, such as `Service-etcd`. */
  readonly objects: ApiObject[];
  /** The StatefulSet or PetSet. */
  readonly workload: ApiObject;
  /** Objects that the members need but that cannot be rendered from the config. Create them yourself. */
  readonly missing: MissingObject[];
  /** The client URL of the Service, followed by the URL of each member unless `service.stableEndpoints` is set. */
  readonly endpoints: string[];
  /** The URLs for clients that use HTTP instead of gRPC. Same as `endpoints` unless `settings.httpPort` is set. */
  readonly httpEndpoints: string[];
  /** Name of the Secret with a client certificate for the `root` user. Undefined without TLS. */
  readonly clientSecretName: string | undefined;
  /** Names of the Secrets for `tls.clients`, keyed by application name. */
  readonly clientSecretNames: Record<string, string>;
  /**
   * Name of the ConfigMap with the CA certificates. Undefined without TLS, or if each Secret's `ca.crt` is used
   * instead.
   */
  readonly trustBundleName: string | undefined;
  /** Warnings about valid but risky settings, known bugs in the etcd release, and props not yet in the lock file. The construct also prints them. */
  readonly warnings: ClusterWarning[];

  /** @throws ConfigError listing every invalid key, or another error if the lock file is missing or damaged. */
  constructor(scope: Construct, id: string, props: EtcdClusterProps) {
    super(scope, id);
    const { objects, missing, outputs, warnings } = withTerms(CDK8S_TERMS, () => {
      const rendered = renderProps(props ?? {}, Chart.of(this).namespace);
      refuseRenaming(App.of(this).outdir, (file) => isFileOf(Chart.of(this), rendered.spec, file));
      for (const warning of rendered.toPrint) console.warn(`${this.node.path}: ${describeProblem(warning)}`);
      return rendered;
    });
    this.objects = forFolder(objects, App.of(this).outdir).map(
      (object) => new ApiObject(this, `${object.kind}-${object.metadata.name}`, object),
    );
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

/** Whether cdk8s writes the workload to this file: one for each chart, which it may number, for the app, or for each object. */
function isFileOf(chart: Chart, spec: EtcdSpec, file: string): boolean {
  const names = [chart.node.id, "app", workloadFile(spec)].map((name) => name + App.of(chart).outputFileExtension);
  return names.includes(file) || names.includes(file.replace(/^\d{4}-/, ""));
}
