import { CLUSTER, type Scenario } from "../e2e/harness/scenario";

export type Args = Record<string, unknown>;

export const tlsFrom = (issuer: string): Args => ({ issuerRef: { kind: "Issuer", name: issuer } });

export function clusterArgs({ namespace, environment, options }: Scenario, tls?: Args): Args {
  return {
    name: CLUSTER,
    namespace,
    createNamespace: false,
    replicas: options.replicas,
    clusterDomain: environment.clusterDomain,
    ...(environment.image && { image: environment.image }),
    ...(tls && { tls }),
  };
}

export function etcdProgram(...clusters: Args[]): string {
  const lines = clusters.map((args) => `new EtcdCluster("${args.name}", ${JSON.stringify(args)});`);
  return ['import { EtcdCluster } from "pulumi-etcd";', ...lines].join("\n");
}

/** One cluster, with the record of its last operation as an output. */
export function recordingProgram(args: Args): string {
  return etcdProgram(args).replace("new EtcdCluster", "export const { lastOperation } = new EtcdCluster");
}

export function floorProgram(namespace: string): string {
  return `import { core } from "@pulumi/kubernetes";
for (const name of "abcdefg") new core.v1.ConfigMap(name, { metadata: { namespace: "${namespace}" } });`;
}
