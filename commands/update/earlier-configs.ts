import { ConfigError } from "../../config";
import { type LockedSource, sourceConfig } from "../../construct/locked-cluster";
import { type FirstConfig, trustOf } from "../../construct/objects";

type Config = LockedSource["config"];

/**
 * What a cluster without a lock file may have been rendered from: the config itself, or the config before the user had
 * to replace `tls.ca` or set a retention. YAML from a config without `defaults: 2` had other defaults.
 */
export function earlierRenderings(source: LockedSource): FirstConfig[] {
  const rendering = (config: Config, hasPodDefaults: boolean, quota?: "new"): FirstConfig[] => {
    try {
      const { spec } = sourceConfig({ ...source, config }, quota);
      return [{ spec, trusted: trustOf(spec, source.ca), hasPodDefaults }];
    } catch (error) {
      // No cluster was rendered from an invalid config.
      if (error instanceof ConfigError) return [];
      throw error;
    }
  };
  const { config } = source;
  return [config, ...(config.tls ? [withOwnCa(config)] : [])].flatMap((each) => [
    ...rendering(each, true),
    // A new cluster whose lock file was lost has the quota that fits its volumes.
    ...rendering(each, true, "new"),
    ...rendering(withFirstDefaults(each), false),
    ...rendering(withFirstDefaults(withoutCompaction(each)), false),
  ]);
}

function withOwnCa(config: Config): Config {
  const { issuer: _, issuerRef: __, secrets: ___, ...tls } = config.tls as Config;
  return { ...config, tls: { ...tls, ca: {} } };
}

function withoutCompaction(config: Config): Config {
  const { autoCompaction: _, ...settings } = section(config.settings);
  return { ...config, settings };
}

function withFirstDefaults(config: Config): Config {
  const settings = section(config.settings);
  const hasFlag = Object.keys(section(config.extraArgs)).some((flag) => flag.startsWith("auto-compaction-"));
  const autoCompaction = { retention: 0, ...section(settings.autoCompaction) };
  return {
    ...config,
    service: { stableEndpoints: false, ...section(config.service) },
    pod: { liveness: "read", topologySpreadConstraints: [], ...section(config.pod) },
    settings: hasFlag ? settings : { ...settings, autoCompaction },
    tls: config.tls && withFirstTlsDefaults(section(config.tls)),
  };
}

function withFirstTlsDefaults(tls: Config): Config {
  const clients = (tls.clients as Config[] | undefined)?.map((client) => ({
    ...client,
    privateKey: { algorithm: "RSA", encoding: "PKCS1", ...section(client.privateKey) },
  }));
  return { ...tls, clients, peer: { membersOnly: tls.issuer !== undefined, ...section(tls.peer) } };
}

function section(value: unknown): Config {
  return (value ?? {}) as Config;
}
