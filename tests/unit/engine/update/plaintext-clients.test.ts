import "../../../simulation/world/quick";
import type { EtcdSpec } from "../../../../config";
import type { KubeObject } from "../../../../manifests";
import { plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { offeredEntries } from "../../../simulation/world/client-promise";
import { preview } from "../../../simulation/world/program";

const args = (...all: string[]): object => ({ containers: [{ args: all }] });
const variables = (values: object): object[] => Object.entries(values).map(([name, value]) => ({ name, value }));
const env = (values: object, more = {}): object => ({ containers: [{ env: variables(values), ...more }] });
const file = (name: string): object => ({
  volumes: [{ name: "f", configMap: { name } }],
  containers: [{ volumeMounts: [{ name: "f" }] }],
});
const TRUST = [{ name: "t", configMap: { name: "db-trust-bundle" } }];
const SECURED = { args: ["--endpoints=db:2379"], volumeMounts: [{ name: "t" }] };

const CONFIG_MAPS = {
  variables: { ENDPOINTS: "db:2379" },
  yaml: { "app.yaml": "store:\n  hosts:\n    - db\n  port: 2379\n" },
  "yaml-tls": { "app.yaml": "endpoints: [db:2379]\ntls:\n  ca_file: /tls/ca.crt\n" },
  comment: { "app.yaml": "# endpoints: db:2379\nserver:\n  db:\n    size: 1\n" },
};

const PLAINTEXT = {
  bare: args("--endpoints=db:2379"),
  list: args("--endpoints", "other:2379,db-1.db-pods.data.svc.cluster.local.:2379"),
  "no-port": env({ STORE: "db.data.svc" }),
  "host-and-port": env({ ETCD_HOST: "db", ETCD_PORT: "2379" }),
  expanded: env({ A: "db", B: "2379" }, { args: ["--store=$(A):$(B)"] }),
  "cluster-ip": args("10.96.0.7:2379"),
  "cluster-ip-v6": args("[fd00:0::7]:2379"),
  "service-link": args("sh", "-c", "app $DB_SERVICE_HOST:$DB_SERVICE_PORT"),
  "member-service": args("db-2:2379"),
  loop: args("for i in 0 1; do app db-$i.db-pods:2379; done"),
  driver: args("--store=etcd://user:secret@db:2379/prefix"),
  resolver: args("dns:///db-pods:2379"),
  init: { initContainers: [{ command: ["etcdctl", "--endpoints=db:2379", "put", "a", "b"] }], containers: [{}] },
  "env-from": { containers: [{ envFrom: [{ configMapRef: { name: "variables" } }] }] },
  "value-from": {
    containers: [{ env: [{ name: "A", valueFrom: { configMapKeyRef: { name: "variables", key: "ENDPOINTS" } } }] }],
  },
  file: file("yaml"),
  "serves-tls-itself": args("--etcd=db:2379", "--tls-cert-file=/tls/tls.crt", "--client-ca-file=/tls/ca.crt"),
  "tls-off": env({ ETCD_ENDPOINTS: "db:2379", ETCD_TLS_ENABLED: "false", ETCD_CA_FILE: "" }),
  "beside-tls": { volumes: TRUST, containers: [SECURED, { args: ["--endpoints=db:2379"] }] },
};

const OTHERS = {
  https: args("https://db:2379,db-1.db-pods:2379"),
  "our-files": { volumes: TRUST, containers: [SECURED] },
  "own-ca": args("--endpoints=db:2379", "--cacert", "/tls/ca.crt"),
  "own-ca-variable": env({ ETCDCTL_ENDPOINTS: "db:2379", ETCDCTL_CACERT: "/tls/ca.crt" }),
  "scheme-variable": env({ ETCD_HOST: "db", ETCD_SCHEME: "https" }),
  "tls-flag": args("--etcd-tls", "--etcd-servers=db:2379"),
  "tls-file": file("yaml-tls"),
  waits: { volumes: TRUST, initContainers: [{ command: ["sh", "-c", "nc -z db 2379"] }], containers: [SECURED] },
  metrics: args("db-pods:2381", "http://db-0.db-pods:2381/metrics"),
  "metrics-port": env({ HOST: "db-pods", PORT: "2381" }),
  elsewhere: args("db.other.svc:2379", "mydb:2379", "db-2x:2379", "10.96.0.70:2379", "localhost:2379"),
  word: { containers: [{ command: ["db", "serve", "--backend=db", "/var/db"], env: variables({ DB: "1" }) }] },
  "no-proxy": env({ NO_PROXY: "db.data.svc" }),
  comment: file("comment"),
  "missing-map": file("missing"),
};

async function cutOff(from: EtcdSpec, to: EtcdSpec, pods: object): Promise<string[] | undefined> {
  const { world, faults, state } = await Scenario.settled(from);
  const object = (kind: string, name: string, more: object): KubeObject => ({
    apiVersion: "v1",
    kind,
    metadata: { name, namespace: "data" },
    ...more,
  });
  for (const [name, data] of Object.entries(CONFIG_MAPS))
    world.configMaps.set(name, object("ConfigMap", name, { data }));
  const spec = { clusterIP: "10.96.0.7", clusterIPs: ["10.96.0.7", "fd00::7"] };
  world.surroundings.set("Service/db", object("Service", "db", { spec }));
  world.otherPods.push(...Object.entries(pods).map(([name, spec]) => object("Pod", name, { spec })));
  const refusal = await faults.run((ports) => preview(ports, to, state)).then(() => "", String);
  return offeredEntries(refusal).map((ref) => ref.slice("pod/".length));
}

const both = tlsSpec(3, { tls: { issuerRef: { name: "ca-a", kind: "Issuer" }, client: { alsoPlaintext: true } } });

test.each([
  ["adding TLS", plainSpec()],
  ["the end of alsoPlaintext", both],
])("%s names every plaintext client, and no other pod", async (_, from) => {
  expect(await cutOff(from, tlsSpec(), { ...PLAINTEXT, ...OTHERS })).toEqual(Object.keys(PLAINTEXT).sort());
});

test("removing TLS names clients with certificates of their own", async () => {
  const pods = { bare: PLAINTEXT.bare, https: OTHERS.https, "own-ca": OTHERS["own-ca"] };
  expect(await cutOff(both, plainSpec(), pods)).toEqual(["https", "own-ca"]);
});
