import { CLUSTER, type Scenario } from "../e2e/harness/scenario";

export type Args = Record<string, unknown>;

export const tlsFrom = (issuer: string): Args => ({ issuerRef: { kind: "Issuer", name: issuer } });

/** TLS as the README adds it. */
export const ownIssuer = (generation: number): Args => ({ issuer: { generation } });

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

const IMPORT = 'import { EtcdCluster } from "pulumi-etcd";';
const declaration = (args: Args): string => `new EtcdCluster("${args.name}", ${JSON.stringify(args)});`;

export function etcdProgram(...clusters: Args[]): string {
  return [IMPORT, ...clusters.map(declaration)].join("\n");
}

/** One cluster, with the record of its last operation as an output. */
export function recordingProgram(args: Args): string {
  return `${IMPORT}\nexport const { lastOperation } = ${declaration(args)}`;
}

export function floorProgram(namespace: string): string {
  return `import { core } from "@pulumi/kubernetes";
for (const name of "abcdefg") new core.v1.ConfigMap(name, { metadata: { namespace: "${namespace}" } });`;
}
