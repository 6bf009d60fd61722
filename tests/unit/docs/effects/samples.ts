import { CA_B } from "../../manifests/pem";

type Config = Record<string, unknown>;

/** A value for one key, in a config in which the key has an effect. */
export interface Sample {
  value: unknown;
  /** The rest of the config. Default: that of the key's section, see `BASES`. */
  base?: Config;
}

const issuerRef = { name: "ca" };
const server = { alias: "server" };

/** Configs in which the keys of a section have an effect. The longest prefix counts. */
const BASES: Record<string, Config> = {
  "": {},
  extraEnv: { extraEnv: [{ name: "GOGC", value: "50" }] },
  "pod.imagePullSecrets": { pod: { imagePullSecrets: [{ name: "registry" }] } },
  jobs: { backup: { schedule: "0 3 * * *" } },
  "auth.jwt": { auth: { secretName: "root", jwt: { secretName: "tokens", key: "key.pem" } } },
  tls: { tls: { issuerRef } },
  "tls.certificates": { tls: { issuerRef, certificates: [server] } },
  "tls.certificates[].issuerRef": { tls: { issuerRef, certificates: [{ ...server, issuerRef: { name: "other" } }] } },
  "tls.ca": { tls: { ca: {} } },
  "tls.issuer.": { tls: { issuer: {} } },
  "tls.issuer.issuerRef": { tls: { issuer: { issuerRef } } },
  "tls.clients": { tls: { issuerRef, clients: [{ name: "orders" }] } },
};

const nightly = { backup: { schedule: "0 3 * * *" } };
const inRemote = { backup: { schedule: "0 3 * * *", remote: { path: "gcs:etcd", secretName: "rclone" } } };
const CA_KEYS = ["configMap.name", "configMap.key", "secret.name", "secret.key"];
const storageCas = (section: string, storage: object) =>
  Object.fromEntries(
    CA_KEYS.map((key) => {
      const ca = { [key.split(".")[0]!]: { name: "ca" } };
      const base = { backup: { ...nightly.backup, [section]: { ...storage, ca } } };
      return [`backup.${section}.ca.${key}`, { value: "other", base }];
    }),
  );
const inBucket = { backup: { schedule: "0 3 * * *", s3: { bucket: "etcd" } } };
const balanced = { service: { type: "LoadBalancer", allowInsecure: true } };
const subject = (prefix: string): Record<string, Sample> => ({
  [`${prefix}.organizations`]: { value: ["Example"] },
  [`${prefix}.countries`]: { value: ["PT"] },
  [`${prefix}.organizationalUnits`]: { value: ["Databases"] },
  [`${prefix}.localities`]: { value: ["Lisbon"] },
  [`${prefix}.provinces`]: { value: ["Lisbon"] },
  [`${prefix}.streetAddresses`]: { value: ["Rua 1"] },
  [`${prefix}.postalCodes`]: { value: ["1000"] },
  [`${prefix}.serialNumber`]: { value: "7" },
});

/** A value for each key that changes objects. Sections are here if they have an effect of their own. */
export const SAMPLES: Record<string, Sample> = {
  name: { value: "orders" },
  namespace: { value: "databases" },
  createNamespace: { value: false },
  replicas: { value: 5 },
  version: { value: "3.6.17" },
  image: { value: "registry.example.org/etcd:v3.7.3" },
  imagePullPolicy: { value: "Always" },
  "workload.kind": { value: "PetSet" },
  "workload.podPlacementPolicy": { value: "spread", base: { workload: { kind: "PetSet" } } },
  "storage.size": { value: "20Gi" },
  "storage.class": { value: "fast" },
  "resources.requests": { value: { cpu: "2" } },
  "resources.limits": { value: { memory: "4Gi" } },
  "commonMetadata.labels": { value: { team: "db" } },
  "commonMetadata.annotations": { value: { team: "db" } },
  "pod.spec": { value: { runtimeClassName: "gvisor" } },
  "pod.labels": { value: { team: "db" } },
  "pod.annotations": { value: { team: "db" } },
  "pod.nodeSelector": { value: { disk: "ssd" } },
  "pod.affinity": { value: { nodeAffinity: {} } },
  "pod.topologySpreadConstraints": {
    value: [{ maxSkew: 1, topologyKey: "zone", whenUnsatisfiable: "ScheduleAnyway" }],
  },
  "pod.tolerations": { value: [{ key: "db", operator: "Exists" }] },
  "pod.priorityClassName": { value: "high" },
  "pod.imagePullSecrets[].name": { value: "mirror" },
  "pod.liveness": { value: "read" },
  "pod.shutdownDelaySeconds": { value: 5 },
  "pod.serviceAccountName": { value: "etcd" },
  "pod.automountServiceAccountToken": { value: true },
  "pod.securityContext": { value: { runAsUser: 1000 } },
  "pod.initContainers": { value: [{ name: "wait", image: "localhost/wait" }] },
  "pod.sidecars": { value: [{ name: "proxy", image: "localhost/proxy" }] },
  "pod.volumes": { value: [{ name: "scratch", emptyDir: {} }] },
  "service.type": { value: "NodePort", base: { service: { allowInsecure: true } } },
  "service.perMember": { value: true },
  "service.stablePeers": { value: true },
  "service.annotations": { value: { team: "db" } },
  "service.labels": { value: { team: "db" } },
  "service.nodePort": { value: 30079, base: { service: { type: "NodePort", allowInsecure: true } } },
  "service.loadBalancerClass": { value: "internal", base: balanced },
  "service.loadBalancerSourceRanges": { value: ["203.0.113.0/24"], base: balanced },
  "service.externalTrafficPolicy": { value: "Local", base: balanced },
  "service.ipFamilyPolicy": { value: "PreferDualStack" },
  "service.ipFamilies": { value: ["IPv6"] },
  networkPolicy: { value: {} },
  "networkPolicy.clients": { value: [{ namespaceSelector: {} }], base: { networkPolicy: {} } },
  "networkPolicy.egress": { value: {}, base: { networkPolicy: {} } },
  "networkPolicy.egress.dns": { value: [{ namespaceSelector: {} }], base: { networkPolicy: { egress: {} } } },
  "networkPolicy.egress.storage": {
    value: [{ podSelector: {} }],
    base: { ...inBucket, networkPolicy: { egress: {} } },
  },
  "networkPolicy.metrics": { value: [{ namespaceSelector: {} }], base: { networkPolicy: {} } },
  "monitoring.tls": {
    value: true,
    base: { tls: { issuerRef, certificates: [{ alias: "metrics-exporter" }] }, monitoring: { podMonitor: {} } },
  },
  "monitoring.podMonitor": { value: {} },
  "monitoring.podMonitor.labels": { value: { team: "db" }, base: { monitoring: { podMonitor: {} } } },
  "monitoring.podMonitor.interval": { value: "30s", base: { monitoring: { podMonitor: {} } } },
  "monitoring.rules": { value: {}, base: { monitoring: { podMonitor: {} } } },
  "monitoring.rules.labels": { value: { team: "db" }, base: { monitoring: { podMonitor: {}, rules: {} } } },
  "jobs.resources.requests": { value: { memory: "256Mi" } },
  "jobs.resources.limits": { value: { memory: "1Gi" } },
  "jobs.labels": { value: { team: "db" } },
  "jobs.annotations": { value: { team: "db" } },
  "jobs.nodeSelector": { value: { pool: "batch" } },
  "jobs.affinity": { value: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [] } } },
  "jobs.tolerations": { value: [{ key: "batch", operator: "Exists" }] },
  "jobs.priorityClassName": { value: "low" },
  "auth.jwt.secretName": { value: "etcd-jwt" },
  "auth.jwt.key": { value: "jwt-token.pem" },
  "auth.jwt.signMethod": { value: "ES256" },
  "auth.jwt.ttl": { value: "10m" },
  "backup.schedule": { value: "0 3 * * *", base: { backup: { schedule: "@hourly" } } },
  "backup.retention.count": { value: 30, base: nightly },
  "backup.retention.age": { value: "720h", base: nightly },
  "backup.volume.claim": { value: "snapshots", base: nightly },
  "backup.volume.size": { value: "50Gi", base: nightly },
  "backup.volume.class": { value: "fast", base: nightly },
  "backup.s3.bucket": { value: "backups", base: inBucket },
  "backup.s3.prefix": { value: "production/etcd", base: inBucket },
  "backup.s3.endpoint": { value: "https://minio.example.org", base: inBucket },
  "backup.s3.region": { value: "eu-central-1", base: inBucket },
  "backup.s3.secretName": { value: "s3", base: inBucket },
  "backup.s3.serviceAccountName": { value: "backups", base: inBucket },
  "backup.s3.provider": { value: "GCS", base: inBucket },
  ...storageCas("s3", inBucket.backup.s3),
  "backup.remote.path": { value: "azure:backups", base: inRemote },
  "backup.remote.secretName": { value: "azure", base: inRemote },
  "backup.remote.serviceAccountName": { value: "backups", base: inRemote },
  ...storageCas("remote", inRemote.backup.remote),
  "backup.image": { value: "registry.example.org/busybox:1.37.0", base: nightly },
  clusterDomain: { value: "cluster.example.org" },
  "settings.httpPort": { value: 2383 },
  "settings.defragmentAtStart": { value: "500Mi" },
  "settings.quota": { value: "4Gi" },
  "settings.autoCompaction.mode": {
    value: "revision",
    base: { settings: { autoCompaction: { retention: 1000, mode: "periodic" } } },
  },
  "settings.autoCompaction.retention": { value: "2h" },
  "settings.snapshotCount": { value: 5000 },
  "settings.heartbeatInterval": { value: "200ms", base: { settings: { electionTimeout: "2s" } } },
  "settings.electionTimeout": { value: "2s" },
  "settings.logLevel": { value: "warn" },
  "settings.maxRequestSize": { value: "2Mi" },
  "settings.maxTxnOps": { value: 256 },
  "settings.maxConcurrentStreams": { value: 1000 },
  "settings.corruptionCheck.initial": { value: true },
  "settings.corruptionCheck.compactHashInterval": { value: "5m" },
  "settings.corruptionCheck.interval": { value: "12h" },
  extraArgs: { value: { "max-learners": 2 } },
  "extraEnv[].name": { value: "GOMAXPROCS" },
  "extraEnv[].value": { value: "80" },
  tls: { value: { issuerRef } },
  "tls.issuerRef.apiGroup": { value: "issuers.example.org" },
  "tls.issuerRef.kind": { value: "ClusterIssuer" },
  "tls.issuerRef.name": { value: "corporate" },
  "tls.issuer.commonName": { value: "Orders CA" },
  ...subject("tls.issuer.subject"),
  "tls.issuer.privateKey.algorithm": { value: "RSA" },
  "tls.issuer.privateKey.size": { value: 384 },
  "tls.issuer.duration": { value: "43800h" },
  "tls.issuer.generation": { value: 2 },
  "tls.issuer.issuerRef.apiGroup": { value: "issuers.example.org" },
  "tls.issuer.issuerRef.kind": { value: "ClusterIssuer" },
  "tls.issuer.issuerRef.name": { value: "corporate" },
  "tls.ca.commonName": { value: "Orders CA" },
  ...subject("tls.ca.subject"),
  "tls.ca.privateKey.algorithm": { value: "RSA" },
  "tls.ca.privateKey.size": { value: 384 },
  "tls.ca.duration": { value: "43800h" },
  "tls.ca.renewBefore": { value: "4380h" },
  "tls.ca.generation": { value: 2 },
  "tls.certificates[].alias": { value: "metrics-exporter" },
  "tls.certificates[].issuerRef.apiGroup": { value: "issuers.example.org" },
  "tls.certificates[].issuerRef.kind": { value: "ClusterIssuer" },
  "tls.certificates[].issuerRef.name": { value: "corporate" },
  "tls.certificates[].sameAs": {
    value: "server",
    base: { tls: { issuerRef, certificates: [{ alias: "client" }] } },
  },
  "tls.certificates[].secretName": { value: "etcd-server" },
  "tls.certificates[].commonName": { value: "orders" },
  ...subject("tls.certificates[].subject"),
  "tls.certificates[].duration": { value: "720h" },
  "tls.certificates[].renewBefore": { value: "240h" },
  "tls.certificates[].dnsNames": { value: ["etcd.example.org"] },
  "tls.certificates[].ipAddresses": { value: ["203.0.113.7"] },
  "tls.certificates[].uris": { value: ["spiffe://example.org/etcd"] },
  "tls.certificates[].emailAddresses": { value: ["etcd@example.org"] },
  "tls.certificates[].privateKey.algorithm": { value: "ECDSA" },
  "tls.certificates[].privateKey.size": { value: 4096 },
  "tls.certificates[].privateKey.encoding": { value: "PKCS8" },
  "tls.certificates[].privateKey.rotationPolicy": { value: "Never" },
  "tls.certificates[].usages": { value: ["signing"] },
  "tls.clients[].name": { value: "billing" },
  "tls.clients[].secretName": { value: "orders-etcd" },
  "tls.clients[].labels": { value: { team: "db" } },
  "tls.clients[].annotations": { value: { team: "db" } },
  "tls.clients[].commonName": { value: "" },
  ...subject("tls.clients[].subject"),
  "tls.clients[].duration": { value: "720h" },
  "tls.clients[].renewBefore": { value: "240h" },
  "tls.clients[].privateKey.algorithm": { value: "ECDSA" },
  "tls.clients[].privateKey.size": { value: 4096 },
  "tls.clients[].privateKey.encoding": { value: "PKCS1" },
  "tls.clients[].privateKey.rotationPolicy": { value: "Never" },
  "tls.client.allowedNames": { value: ["web.example.org"] },
  "tls.peer.membersOnly": { value: false },
  "tls.restartPolicy": { value: "Always" },
  "tls.client.auth": { value: "none" },
  "tls.client.alsoPlaintext": { value: true },
  "tls.trustedCAs[].pem": { value: CA_B },
  "tls.qualifiedNamesOnly": { value: true },
  "tls.minVersion": { value: "TLS1.3" },
  "tls.cipherSuites": { value: ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"] },
  "rollout.restart": { value: "2026-01-01" },
};

/** Keys and sections that change no rendered object, but steer what an update does. */
export const STEERING: RegExp[] = [
  /^service\.(stableEndpoints|allowInsecure)$/,
  /^(protect|adopt|acceptChanges)$/,
  /^(maintenance|migrate)\./,
  /^auth\.(secretName|enabled|users)/,
  /^backup\.(before|restore)/,
  /^rollout\.(\w+Timeout|replace|recover|skipChecks)$/,
  /^storage\.(labels|annotations)$/,
  /^tls\.(secrets|pauseCAChange|rotate|trustBundle)/,
  /^tls\.clients\[\]\.(restart|reloads|generation)$/,
  /^tls\.certificates\[\]\.generation$/,
  /^tls\.trustedCAs\[\]\.(configMap|secret)\./,
];

/** The config without the key, and with its sample. */
export function configsFor(key: string): { without: Config; with: Config } {
  const { value, base } = SAMPLES[key]!;
  const sections = Object.keys(BASES).filter((section) => key.startsWith(section));
  const [nearest] = sections.sort((a, b) => b.length - a.length);
  const without = base ?? (key in BASES ? {} : BASES[nearest!]!);
  return { without, with: put(without, key.replaceAll("[]", ".0").split("."), value) as Config };
}

/** A copy of `into` with a value at a path. Missing sections and lists are added. */
function put(into: unknown, [key, ...path]: string[], value: unknown): unknown {
  if (key === undefined) return value;
  if (key === "0") return [put((into as unknown[] | undefined)?.[0], path, value)];
  const fields = (into ?? {}) as Config;
  return { ...fields, [key]: put(fields[key], path, value) };
}
