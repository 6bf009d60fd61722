import type { ClusterConfig, HostsConfig, TlsInput } from "../input";
import { canAdmitOnlyMembers, sharesServerCertificate } from "../rules";
import type { EtcdSpec } from "../types";

/*
 * The values of `defaults: 2`. They are frozen: changing one would restart every cluster that sets the key, so a better
 * default belongs in a third set.
 */

const RETENTION = "1h";

/** Only a preference, so that pods also schedule on nodes without zones. A zone that is down does not count. */
const OVER_ZONES = {
  topologyKey: "topology.kubernetes.io/zone",
  maxSkew: 1,
  whenUnsatisfiable: "ScheduleAnyway",
  nodeTaintsPolicy: "Honor",
};

/** The config with the set that `defaults` selects applied, except for `withPeerDefault`. */
export function withClusterDefaults(config: ClusterConfig): ClusterConfig {
  if (config.defaults !== 2) return config;
  const { service, pod, tls, migrate } = config;
  return {
    ...config,
    service: { type: "ClusterIP", stableEndpoints: true, ...service },
    pod: { liveness: "process", topologySpreadConstraints: [OVER_ZONES], ...pod },
    // A new leader would compact the history of the old members, too, whose clients may need more of it.
    settings: migrate ? config.settings : withCompaction(config),
    tls: tls && { ...tls, clients: tls.clients?.map(withPkcs8) },
  };
}

export function withHostsDefaults(config: HostsConfig): HostsConfig {
  if (config.defaults !== 2) return config;
  const tls = config.tls && { ...config.tls, clients: config.tls.clients?.map(withPkcs8) };
  return { ...config, protect: config.protect ?? true, settings: withCompaction(config), tls };
}

function withCompaction({ settings, extraArgs }: ClusterConfig | HostsConfig): ClusterConfig["settings"] {
  const { mode, retention } = settings?.autoCompaction ?? {};
  const hasFlag = Object.keys(extraArgs).some((flag) => flag.startsWith("auto-compaction-"));
  if (hasFlag || retention !== undefined || mode === "revision") return settings;
  return { ...settings, autoCompaction: { retention: RETENTION } };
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
export function withPeerDefault(spec: EtcdSpec, chosen: boolean | undefined, issuesAll: boolean): EtcdSpec {
  if (!spec.defaults || !spec.tls || chosen !== undefined) return spec;
  const { peer: usual, ...tls } = spec.tls;
  const isWorthIt = usual !== undefined || (issuesAll && !sharesServerCertificate(spec));
  return { ...spec, tls: isWorthIt && canAdmitOnlyMembers(spec) ? { ...tls, peer: { membersOnly: true } } : tls };
}
