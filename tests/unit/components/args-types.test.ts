import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, type EtcdClusterArgs, EtcdHosts, type EtcdHostsArgs, type TlsArgs } from "../../../components";
import { deferredValues } from "../../../components/arguments/inputs";
import { parseHosts, parseSpec } from "../../../config";

const name = pulumi.output("made by the program");

/** Arguments that must compile. */
const ACCEPTED: EtcdClusterArgs = {
  name: "orders",
  namespace: name,
  replicas: 3,
  workload: "PetSet",
  storage: { size: "8Gi", class: name },
  resources: { requests: { cpu: 1, memory: "1Gi" } },
  pod: {
    nodeSelector: { disk: name },
    tolerations: [{ key: "dedicated", operator: "Exists" }],
    topologySpreadConstraints: [
      { maxSkew: 1, topologyKey: "topology.kubernetes.io/zone", whenUnsatisfiable: "DoNotSchedule" },
    ],
  },
  settings: { quota: "4Gi", autoCompaction: { retention: 1 }, corruptionCheck: { initial: true } },
  extraArgs: { "max-learners": 2 },
  extraEnv: [{ name: "GOGC", value: name }],
  tls: {
    issuerRef: { name, kind: "ClusterIssuer" },
    certificates: [
      { alias: "server", dnsNames: [name, "etcd.example.org"], privateKey: { algorithm: "ECDSA", size: 256 } },
    ],
    trustedCAs: [{ pem: name }, { configMap: { name } }],
  },
  auth: { secretName: name },
  protect: true,
};
const HOSTS: EtcdHostsArgs = {
  hosts: [
    { name: "controller", address: "10.240.0.10" },
    {
      name: "worker",
      address: name,
      listenAddress: "0.0.0.0",
      ssh: { host: name, port: pulumi.output(22), user: name },
    },
  ],
  ssh: { user: name, privateKeyFile: name, knownHosts: name },
  binary: { path: "/usr/local/bin/etcd" },
  dataDir: "/data",
  tls: { minVersion: "TLS1.3" },
  certificates: { server: { certificate: name, key: name } },
};

/** Arguments that must not compile: `tsc` fails if there is no error below a comment. */
const REFUSED: EtcdClusterArgs[] = [
  // @ts-expect-error an unknown key
  { nmae: "orders" },
  // @ts-expect-error text instead of a number
  { replicas: "3" },
  // @ts-expect-error text instead of a boolean
  { protect: "false" },
  // @ts-expect-error an Output for the name of resources
  { name },
  // @ts-expect-error an Output that decides which resources exist
  { tls: pulumi.output({}) },
  // @ts-expect-error an unknown alias
  { tls: { certificates: [{ alias: "servre" }] } },
  // @ts-expect-error an Output that decides which certificates exist
  { tls: { certificates: [{ alias: name }] } },
  // @ts-expect-error an issuer without a name
  { tls: { issuerRef: { kind: "Issuer" } } },
  // @ts-expect-error an unknown key algorithm
  { tls: { ca: { privateKey: { algorithm: "DSA" } } } },
  // @ts-expect-error Secrets without one for the peers
  { tls: { secrets: { server: "s", client: "c" } } },
  // @ts-expect-error an unknown workload
  { workload: "DaemonSet" },
];
// @ts-expect-error a host without an address
const REFUSED_HOSTS: EtcdHostsArgs = { hosts: [{ name: "controller" }] };

/** Outputs that must not compile. */
const DECIDING_HOSTS: EtcdHostsArgs[] = [
  // @ts-expect-error the number of hosts
  { hosts: pulumi.output([{ name: "controller", address: "10.240.0.10" }]) },
  // @ts-expect-error the name of a host
  { hosts: [{ name, address: "10.240.0.10" }] },
  // @ts-expect-error the name of the cluster
  { hosts: [], name },
  // @ts-expect-error whether there is a CA
  { hosts: [], tls: { ca: pulumi.output({}) } },
  // @ts-expect-error which certificates exist
  { hosts: [], tls: { ca: {}, certificates: [{ alias: name }] } },
];

/** Only compiled: the types of outputs follow the arguments, which are still checked. */
void ((maybe: TlsArgs | undefined) => {
  const secure: EtcdCluster<{ tls: TlsArgs }> = new EtcdCluster("a", { workload: "PetSet", tls: { ca: {} } });
  // @ts-expect-error an unknown key beside a known one
  new EtcdCluster("a", { tls: { ca: {} }, nmae: "orders" });
  // @ts-expect-error an unknown key in a section
  new EtcdHosts("a", { hosts: [], tls: { ca: {}, rotat: "1" } });
  return [
    secure.trustBundleName,
    new EtcdHosts("a", { hosts: [], tls: { ca: {} } }).caBundle,
    // @ts-expect-error no TLS
    new EtcdCluster("a", { replicas: 1 }).clientSecretName,
    // @ts-expect-error perhaps no TLS
    new EtcdCluster("a", { tls: maybe }).clientSecretName,
    // @ts-expect-error perhaps no TLS
    new EtcdCluster("a", ACCEPTED).caBundle,
  ] satisfies pulumi.Input<string>[];
});

test("the schema accepts what the types accept", () => {
  const plain = plainly(ACCEPTED);
  delete plain.tls.trustedCAs;
  expect(() => parseSpec(plain)).not.toThrow();
  const { certificates: _, ...keys } = HOSTS;
  const host = { ...HOSTS.hosts[1], ssh: { port: 22 } };
  expect(() => parseHosts({ ...plainly(keys), hosts: [HOSTS.hosts[0], plainly(host)] })).not.toThrow();
});

test("the schema refuses what the types refuse", () => {
  // The schema accepts numbers and booleans as text, for the stack config. The component refuses Outputs, not the
  // schema.
  const isRunTime = ({ replicas, protect }: EtcdClusterArgs) =>
    typeof replicas !== "string" && typeof protect !== "string";
  const plain = REFUSED.filter((args) => isRunTime(args) && deferredValues(args).length === 0);
  expect(plain.length).toBeGreaterThan(4);
  for (const args of plain) expect(() => parseSpec(args as Record<string, unknown>)).toThrow(/etcd:/);
  expect(() => parseHosts(REFUSED_HOSTS as unknown as Record<string, unknown>)).toThrow(/etcd:hosts/);
});

test("the component refuses Outputs that the types refuse", () => {
  for (const args of DECIDING_HOSTS)
    expect(() => new EtcdHosts("refused", args)).toThrow(/^refused: etcd:.* = an Output: /);
});

/** Replaces every Output with a text. */
function plainly(value: unknown): Record<string, never> & { tls: Record<string, unknown> } {
  const copy = (inner: unknown): unknown => {
    if (pulumi.Output.isInstance(inner)) return "text";
    if (Array.isArray(inner)) return inner.map(copy);
    if (typeof inner !== "object" || inner === null) return inner;
    return Object.fromEntries(Object.entries(inner).map(([key, each]) => [key, copy(each)]));
  };
  return copy(value) as never;
}
