import { fittingQuota } from "../capacity";
import type { ClusterConfig, HostsConfig, TlsInput } from "../input";
import { canAdmitOnlyMembers, sharesServerCertificate } from "../rules";
import type { DefaultedKey, EtcdSpec } from "../types";
import { plainJson } from "./finish";
import { unlessEmpty } from "./settings";

/*
 * Defaults that depend on other keys. They are filled in as if the user had written them. One that a rule would refuse
 * is left out, because an error about a key that nobody wrote is hard to follow. Changing one restarts running members.
 */

const RETENTION = "1h";

/** Only a preference, so that pods also schedule on nodes without zones. A zone that is down does not count. */
const OVER_ZONES = {
  topologyKey: "topology.kubernetes.io/zone",
  maxSkew: 1,
  whenUnsatisfiable: "ScheduleAnyway",
  nodeTaintsPolicy: "Honor",
};

/** The config with its defaults, except for `withPeerDefault` and `withOwnClientsOnly`. */
export function withClusterDefaults(config: ClusterConfig): ClusterConfig {
  const { service, pod, tls, storage } = config;
  const quota = lacksQuota(config) ? fittingQuota(storage.size) : undefined;
  return {
    ...config,
    service: { type: "ClusterIP", stableEndpoints: true, ...service },
    pod: { liveness: "process", topologySpreadConstraints: [OVER_ZONES], ...pod },
    settings: { ...withCompaction(config), ...(quota && { quota }) },
    tls: tls && { ...tls, clients: tls.clients?.map(withPkcs8) },
  };
}

export function withHostsDefaults(config: HostsConfig): HostsConfig {
  const tls = config.tls && { ...config.tls, clients: config.tls.clients?.map(withPkcs8) };
  return { ...config, protect: config.protect ?? true, settings: withCompaction(config), tls };
}

type Config = ClusterConfig | HostsConfig;

/** See `EtcdSpec.defaulted`. Takes the config as the user wrote it. */
export function defaultedKeys(config: Config): DefaultedKey[] {
  return [
    ...(lacksRetention(config) ? (["retention"] as const) : []),
    ...(lacksQuota(config) ? (["quota"] as const) : []),
    ...(config.tls && config.tls.peer?.membersOnly === undefined ? (["membersOnly"] as const) : []),
    ...(config.tls && config.tls.client.allowedNames === undefined ? (["allowedNames"] as const) : []),
  ];
}

function lacksRetention(config: Config): boolean {
  const { mode, retention } = config.settings?.autoCompaction ?? {};
  const hasFlag = Object.keys(config.extraArgs).some((flag) => flag.startsWith("auto-compaction-"));
  // A new leader would compact the history of the old members, too, whose clients may need more of it.
  const migrates = "migrate" in config && config.migrate !== undefined;
  return retention === undefined && mode !== "revision" && !hasFlag && !migrates;
}

function withCompaction(config: Config): ClusterConfig["settings"] {
  return lacksRetention(config) ? { ...config.settings, autoCompaction: { retention: RETENTION } } : config.settings;
}

function lacksQuota({ settings, extraArgs }: Config): boolean {
  return settings?.quota === undefined && !("quota-backend-bytes" in extraArgs);
}

/** The quota that the spec has although the config sets none. */
export function defaultQuota({ defaulted, settings }: EtcdSpec): string | undefined {
  return defaulted?.includes("quota") ? settings?.quota : undefined;
}

/** The spec with another default for the quota. Undefined is etcd's own. */
export function withDefaultQuota(spec: EtcdSpec, quota: string | undefined): EtcdSpec {
  if (!spec.defaulted?.includes("quota")) return spec;
  return plainJson({ ...spec, settings: unlessEmpty({ ...spec.settings, quota }) });
}

/** The spec for a cluster that runs with `running`, and keeps its quota unless the config had set that. */
export function withKeptQuota(spec: EtcdSpec, running: EtcdSpec | undefined): EtcdSpec {
  const quota = running?.settings?.quota;
  return quota !== undefined && quota !== defaultQuota(running!) ? spec : withDefaultQuota(spec, quota);
}

/** The config with `tls.client.allowedNames: []`. The certificates depend on it, so the spec has to be made again. */
export function withOwnClientsOnly(config: ClusterConfig): ClusterConfig {
  return { ...config, tls: config.tls && { ...config.tls, client: { ...config.tls.client, allowedNames: [] } } };
}

type Application = NonNullable<TlsInput["clients"]>[number];

/** Java cannot read any other key format without a library. */
function withPkcs8(application: Application): Application {
  return { ...application, privateKey: { algorithm: "RSA", encoding: "PKCS8", ...application.privateKey } };
}

/**
 * Admits only members on the peer port, unless the config sets this explicitly. Takes the finished spec, because the
 * names in the certificates decide whether it can work. `issuesAll`: whether every member certificate has the names
 * that this package requests.
 */
export function withPeerDefault(spec: EtcdSpec, issuesAll: boolean): EtcdSpec {
  if (!spec.tls || !spec.defaulted?.includes("membersOnly")) return spec;
  const { peer: usual, ...tls } = spec.tls;
  const isWorthIt = usual !== undefined || (issuesAll && !sharesServerCertificate(spec));
  return { ...spec, tls: isWorthIt && canAdmitOnlyMembers(spec) ? { ...tls, peer: { membersOnly: true } } : tls };
}
