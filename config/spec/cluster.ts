import { mergedMetadata } from "../common-metadata";
import { durationSeconds } from "../formats";
import { type ClusterConfig, DEFAULT_SERVICE_TYPE, DEFAULT_VERSION, schemas } from "../input";
import { conformed } from "../kubernetes";
import { type ConfigProblem, refuse } from "../problems";
import {
  admitsOnlyOwnByDefault,
  clusterProblems,
  exposureWarnings,
  isBuiltInNamespace,
  sourceProblems,
  versionInTag,
  warnings,
} from "../rules";
import type {
  DefaultedKey,
  EtcdSpec,
  JobsSpec,
  MaintenanceSpec,
  MonitoringSpec,
  PodSpec,
  RolloutSpec,
  ServiceSpec,
} from "../types";
import { backupSpec } from "./backup";
import { tlsSpec } from "./certificates";
import { defaultedKeys, withClusterDefaults, withOwnClientsOnly, withPeerDefault } from "./defaults";
import { withoutUnknownValues } from "./fields";
import { finishSpec } from "./finish";
import { kubernetesSans, qualifiedSans } from "./sans";
import { settingsSpec } from "./settings";

export interface ParsedConfig {
  spec: EtcdSpec;
  /** Whether Pulumi refuses to delete the workload. Not part of the spec: nothing in the cluster depends on it. */
  protect: boolean;
  /** The owner to adopt the cluster from. Not part of the spec. */
  adopt?: string;
  warnings: ConfigProblem[];
}

/**
 * The spec for a stack config, with every default filled in. `raw` has the keys without the `etcd:` prefix.
 *
 * @throws ConfigError with all problems in individual keys or, if there are none, with the conflicts between keys
 */
export function parseSpec(raw: Record<string, unknown>): ParsedConfig {
  const { clusterConfig, readConfig } = schemas();
  const given = readConfig(clusterConfig, raw);
  const config = withClusterDefaults(given);
  if (config.tls) refuse(sourceProblems(config.tls));
  const defaulted = defaultedKeys(given);
  const open = clusterSpec(config, defaulted);
  const spec = admitsOnlyOwnByDefault(open) ? clusterSpec(withOwnClientsOnly(config), defaulted) : open;
  refuse(withoutUnknownValues(clusterProblems(config, spec), spec));
  return {
    spec,
    protect: config.protect,
    adopt: config.adopt,
    warnings: [...warnings(spec), ...exposureWarnings(config)],
  };
}

function clusterSpec(config: ClusterConfig, defaulted: DefaultedKey[]): EtcdSpec {
  const { name, namespace, replicas, clusterDomain, workload, storage, resources, tls } = config;
  const identity = { name, namespace, clusterDomain };
  const stablePeers = config.service?.stablePeers;
  const version = config.version ?? versionInTag(config.image) ?? DEFAULT_VERSION;
  const pod = { ...config.pod, spec: config.pod?.spec && conformed("PodSpec", config.pod.spec) };
  const spec = finishSpec({
    defaulted,
    name,
    namespace,
    createNamespace: config.createNamespace ?? !isBuiltInNamespace(namespace),
    replicas,
    version,
    image: config.image ?? `quay.io/coreos/etcd:v${version}`,
    imagePullPolicy: config.imagePullPolicy,
    workload: {
      kind: workload.kind,
      podPlacementPolicy: workload.kind === "PetSet" ? (workload.podPlacementPolicy ?? "default") : undefined,
    },
    storage: { size: storage.size, className: storage.class },
    claims: mergedMetadata(storage),
    commonMetadata: mergedMetadata(config.commonMetadata),
    resources: {
      // Without any request, the kernel kills a member first when its node runs out of memory.
      requests: resources.requests ?? (resources.limits ? {} : { cpu: "100m", memory: "256Mi" }),
      limits: resources.limits ?? {},
    },
    pod: whatIsSet<PodSpec>(pod, { automountServiceAccountToken: false, liveness: "read" }),
    jobs: whatIsSet<JobsSpec>(config.jobs, {}),
    service: whatIsSet<ServiceSpec>(config.service, {
      type: DEFAULT_SERVICE_TYPE,
      allowInsecure: false,
      perMember: false,
      stableEndpoints: false,
      stablePeers: false,
    }),
    networkPolicy: config.networkPolicy,
    monitoring: monitoringSpec(config.monitoring),
    backup: config.backup && backupSpec(config.backup, identity),
    clusterDomain,
    settings: settingsSpec(config.settings),
    extraArgs: config.extraArgs,
    extraEnv: config.extraEnv,
    tls:
      tls &&
      tlsSpec(tls, identity, (alias) =>
        tls.qualifiedNamesOnly
          ? qualifiedSans(alias, identity, stablePeers)
          : kubernetesSans(alias, identity, replicas, stablePeers),
      ),
    auth: config.auth,
    maintenance: maintenanceSpec(config.maintenance),
    migrate: config.migrate && {
      statefulSet: config.migrate.statefulSet,
      removeOld: config.migrate.removeOld || undefined,
    },
    rollout: rolloutSpec(config.rollout),
    acceptChanges: config.acceptChanges?.length ? config.acceptChanges : undefined,
  });
  return withPeerDefault(spec, !tls?.secrets);
}

/** An empty map requests no maintenance. */
export function maintenanceSpec(maintenance: ClusterConfig["maintenance"]): MaintenanceSpec | undefined {
  return whatIsSet<MaintenanceSpec>(maintenance, {});
}

/** Absent if nothing is enabled. An empty map enables an object with all its defaults. */
function monitoringSpec({ tls, podMonitor, rules }: ClusterConfig["monitoring"] = {}): MonitoringSpec | undefined {
  return tls || podMonitor || rules ? { tls: tls || undefined, podMonitor, rules } : undefined;
}

/** Drops empty maps, empty lists, and the values that an absent field of the spec stands for. */
function whatIsSet<T extends object>(section: object | undefined, absent: Record<string, unknown>): T | undefined {
  const isSet = ([key, value]: [string, unknown]) =>
    value !== undefined &&
    (typeof value !== "object" || Object.keys(value ?? {}).length > 0) &&
    !(key in absent && value === absent[key]);
  const set = Object.entries(section ?? {}).filter(isSet);
  return set.length > 0 ? (Object.fromEntries(set) as T) : undefined;
}

/** Timeouts that are not set stay absent, so that a new default in a later release is not a change. */
export function rolloutSpec({
  stepTimeout,
  issueTimeout,
  lockTimeout,
  restart,
  ...tokens
}: Omit<ClusterConfig["rollout"], "replace" | "recover"> & Pick<RolloutSpec, "replace" | "recover">): RolloutSpec {
  return {
    stepTimeoutSeconds: durationSeconds(stepTimeout)!,
    issueTimeoutSeconds: issueTimeout === undefined ? undefined : durationSeconds(issueTimeout),
    lockTimeoutSeconds: lockTimeout === undefined ? undefined : durationSeconds(lockTimeout),
    restart,
    ...tokens,
  };
}
