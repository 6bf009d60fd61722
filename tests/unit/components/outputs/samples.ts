import { configsFor, SAMPLES } from "../../docs/effects/samples";
import { CA_B } from "../../manifests/pem";

const s3 = { bucket: "etcd", prefix: "old", endpoint: "https://s3.example.org", region: "eu-west-1" };
const restoring = (from) => ({
  backup: { schedule: "@daily", before: true, restore: { snapshot: "a.db", discard: true, from } },
});
const timeouts = { stepTimeout: "5m", issueTimeout: "5m", lockTimeout: "5m" };
const maintenance = { defragment: "1", keepRevisions: 100, defragmentAbove: { freePercent: 50, minSize: "1Gi" } };
const generations = {
  tls: { ca: {}, clients: [{ name: "a", generation: 2 }], certificates: [{ alias: "client", generation: 2 }] },
};
const permissions = [{ prefix: "/app/", access: "read" }, { key: "/lock" }];

/** Arguments of `EtcdCluster` that have every key between them. */
export const CLUSTERS = [
  { defaults: 2 },
  { service: { stableEndpoints: true, allowInsecure: true } },
  ...Object.keys(SAMPLES).map((key) => configsFor(key).with),
  { tls: { secrets: { server: "a", peer: "b", client: "c", "metrics-exporter": "d" } } },
  {
    tls: {
      ca: {},
      rotate: "1",
      trustedCAs: [{ configMap: { name: "a", key: "b" } }, { secret: { name: "a", key: "b" } }],
    },
  },
  { tls: { ca: {}, pauseCAChange: false, clients: [{ name: "a", restart: ["deployment/a"], reloads: true }] } },
  { tls: { ca: {}, trustBundle: { labels: { a: "b" }, annotations: { a: "b" } } } },
  generations,
  { auth: { secretName: "root", enabled: true } },
  { auth: { secretName: "root", users: [{ name: "app", secretName: "app", permissions }] } },
  restoring({ claim: "old", image: "localhost/shell:1" }),
  restoring({ s3: { ...s3, secretName: "s3" } }),
  restoring({ s3: { ...s3, serviceAccountName: "s3" } }),
  ...[{ configMap: { name: "a", key: "b" } }, { secret: { name: "a", key: "b" } }].flatMap((ca) => [
    restoring({ s3: { ...s3, provider: "GCS", ca } }),
    restoring({ remote: { path: "a:b", secretName: "a", serviceAccountName: "a", ca } }),
  ]),
  { protect: false, adopt: "id", maintenance, storage: { labels: { a: "b" }, annotations: { a: "b" } } },
  {
    backup: { schedule: "@daily" },
    jobs: {
      resources: { requests: { cpu: "1" }, limits: { cpu: "2" } },
      labels: { a: "b" },
      annotations: { a: "b" },
      nodeSelector: { a: "b" },
      affinity: { nodeAffinity: {} },
      tolerations: [{ key: "a" }],
      priorityClassName: "low",
    },
  },
  { auth: { secretName: "root", jwt: { secretName: "jwt", key: "a.pem", signMethod: "ES256", ttl: "10m" } } },
  { migrate: { statefulSet: "old", removeOld: true } },
  { rollout: { ...timeouts, replace: "etcd-1", skipChecks: ["nodes"] } },
  { rollout: { recover: "etcd-1" }, acceptChanges: ["deployment/shop"] },
];

const hostKey = `SHA256:${"A".repeat(43)}`;
const login = { user: "debian", port: 2222, privateKeyFile: "~/key", knownHosts: "~/hosts" };
const ssh = { ...login, jumpHost: { ...login, host: "jump.example.org", hostKey } };
const host = { name: "a", address: "10.240.0.10" };

/** The same for `EtcdHosts`. Those that are only valid on Kubernetes are among them. */
export const HOSTS = [
  ...CLUSTERS.map(({ tls, ...others }) => ({
    ...others,
    ...(tls && { tls: { ca: {}, ...tls, issuerRef: undefined } }),
  })),
  { hosts: [{ ...host, listenAddress: "0.0.0.0", gone: false, ssh: { ...ssh, host: "a.example.org", hostKey } }] },
  { hosts: [{ ...host, clientAddress: "192.168.0.1", clientListenAddresses: ["0.0.0.0"] }], acceptChanges: ["TZ"] },
  { ssh, binary: { path: "/opt/etcd" }, dataDir: "/data", configDir: "/config", service: "store", user: "store" },
  { binary: { file: "./etcd", sha256: "a".repeat(64) }, adopt: true, protect: true, discardData: "x", rollCall: true },
  {
    tls: { ca: {}, certificates: [{ alias: "server", emailAddresses: [] }] },
  },
  { rollout: timeouts, maintenance, tls: { ca: {}, rotate: "1", pauseCAChange: false, trustedCAs: [{ pem: CA_B }] } },
  { tls: { ca: {}, client: { plaintextOnLoopback: true } } },
  generations,
  { rollout: { replace: host.name, recover: host.name } },
  { backup: { schedule: "@daily", directory: "/mnt", before: true, restore: { snapshot: "a.db", discard: true } } },
].map((args) => JSON.parse(JSON.stringify({ hosts: [host], ...args })));
