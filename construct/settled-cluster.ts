import { ApiObject } from "cdk8s";
import { Construct } from "constructs";
import {
  applicationSecrets,
  certificateOf,
  type EtcdSpec,
  endpointsOf,
  httpEndpointsOf,
  trustBundleName,
} from "../config";
import { allObjects, type MissingObject, missingObjects, settledObjects } from "./objects";

export interface Settled {
  spec: EtcdSpec;
  /** The trust bundle, PEM; absent if it is not known. */
  trusted: string | undefined;
  /** Whether members without data form a new cluster. */
  isNew: boolean;
}

/** The objects of a cluster as an update leaves them, in an order in which they can be applied. */
export class SettledCluster extends Construct {
  /** All objects. Each is a child with the id `<kind>-<name>`, such as `Service-etcd`. */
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

  constructor(scope: Construct, id: string, { spec, trusted, isNew }: Settled) {
    super(scope, id);
    const { name, tls, workload } = spec;
    const all = allObjects(spec, settledObjects(spec, trusted), isNew);
    this.objects = all.map((object) => new ApiObject(this, `${object.kind}-${object.metadata.name}`, object));
    this.workload = this.node.findChild(`${workload.kind}-${name}`) as ApiObject;
    this.missing = missingObjects(spec, trusted);
    this.endpoints = endpointsOf(spec);
    this.httpEndpoints = httpEndpointsOf(spec);
    this.clientSecretName = certificateOf(tls, "client")?.secretName;
    this.clientSecretNames = applicationSecrets(spec);
    const hasBundle = trusted !== undefined || this.missing.some(({ kind }) => kind === "ConfigMap");
    this.trustBundleName = hasBundle ? trustBundleName(spec) : undefined;
  }
}
