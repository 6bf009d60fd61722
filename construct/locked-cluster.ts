import {
  bugWarning,
  ConfigError,
  type ConfigProblem,
  caProblems,
  type EtcdSpec,
  keyName,
  newVolumeProblems,
  type ParsedConfig,
  parseSpec,
  problem,
  same,
  sharedCaOf,
  strangerProblems,
  trustBundleName,
  withKeptQuota,
} from "../config";
import { finalStage, type KubeObject, limitProblems, openBootstrap } from "../manifests";
import { validateKubernetesFields } from "./kubernetes-fields";
import { isBootstrap, issuedSecrets, type Lock, markedObjects, newLock } from "./lock";
import { LockFileError, missingLock, readLock, writeLock } from "./lock-file";
import { missingObjects, outputsOf, trustOf } from "./objects";
import type { MissingObject } from "./types";
import { updateCommand } from "./update-command";

/** The definition of a cluster with a lock file, from a cdk8s app or a stack file. */
export interface LockedSource {
  /** The path of the lock file. */
  lock: string;
  config: Record<string, unknown>;
  /** PEM. It is needed only for the first lock. */
  ca?: string | undefined;
  chartNamespace?: string | undefined;
  validate: boolean;
}

/** An environment variable naming a file to which each construct appends its `LockedSource` as one line. */
export const SOURCES_FILE = "PULUMI_ETCD_SOURCES";

/** Like `sourceConfig`, but also validates what only YAML requires. */
export function wantedConfig(source: LockedSource, running: EtcdSpec | "new" | undefined): ParsedConfig {
  const parsed = sourceConfig(source, running);
  if (source.validate) validateKubernetesFields(parsed.spec);
  const problems = [
    ...unsupportedKeys(parsed.spec),
    ...(running === "new" ? newClusterProblems(parsed.spec, source.ca) : []),
  ];
  if (problems.length > 0) throw new ConfigError(problems);
  return parsed;
}

/** The pipeline creates a new cluster without the checks of an update. */
function newClusterProblems(spec: EtcdSpec, ca: string | undefined): ConfigProblem[] {
  return [
    ...newVolumeProblems(spec),
    ...strangerProblems(spec, sharedCaOf(spec.tls)),
    ...limitProblems(spec),
    ...caProblems(trustOf(spec, ca ?? spec.tls?.trustedCAs.find((each) => "pem" in each)?.pem) ?? ""),
  ];
}

/** Parses the config. A cluster that is not new keeps its default version and quota. Throws `ConfigError`. */
export function sourceConfig(source: LockedSource, running: EtcdSpec | "new" | undefined): ParsedConfig {
  const { config, chartNamespace: namespace } = source;
  // Creating the chart's namespace is up to the app.
  const inherits = config.namespace === undefined && namespace !== undefined;
  const placed = inherits ? { ...config, namespace, createNamespace: config.createNamespace ?? false } : config;
  if (running === "new") return parseSpec(placed);
  const parsed = parseSpec(withDefaultVersion(placed, running?.version));
  return { ...parsed, spec: withKeptQuota(parsed.spec, running) };
}

export function withDefaultVersion(
  config: LockedSource["config"],
  version: string | undefined,
): LockedSource["config"] {
  return config.version == null && config.image == null ? { ...config, version } : config;
}

function* unsupportedKeys({ tls, migrate }: EtcdSpec): Iterable<ConfigProblem> {
  if (tls?.ca)
    yield problem(
      "tls.ca",
      undefined,
      "needs Pulumi, because a lock file cannot keep a private key",
      `Replace it with ${keyName("tls.issuer")} or ${keyName("tls.secrets")}. For a running cluster, see docs/gitops.md#move-a-running-cluster-to-a-lock-file`,
    );
  if (migrate) yield problem("migrate", undefined, "needs Pulumi", "Remove it, and move the data with a snapshot");
}

export interface LockedRendering extends Pick<ParsedConfig, "spec" | "warnings"> {
  objects: KubeObject[];
  missing: MissingObject[];
  outputs: Lock["outputs"];
  /** What the user has to do about the lock file. */
  notices: ConfigProblem[];
}

/** Renders a cluster from its lock file, which is created for a new cluster. Throws `LockFileError` and `ConfigError`. */
export function renderLocked(source: LockedSource, isNew: boolean): LockedRendering {
  const found = readLock(source.lock);
  if (!found && !isNew) throw missingLock(source.lock);
  const { spec, warnings } = wantedConfig(source, found?.spec ?? "new");
  if (found) assertSameCluster(source.lock, found.spec, spec);
  const lock = found ?? newLock(spec, trustOf(spec, source.ca));
  if (!found) writeLock(source.lock, lock);
  const isFirst = lock.serial === 0;
  // Members that wait for a snapshot must not form an empty cluster.
  const open = isFirst && isNew && !spec.backup?.restore && openBootstrap(lock.spec, finalStage(lock.spec).peer);
  const objects = markedObjects(lock).map((each) =>
    open && isBootstrap(each, lock.spec) ? { ...each, data: open } : each,
  );
  const missing = isFirst ? missingFrom(lock) : [];
  const notices = [...noticesOf(source, spec, found, isNew)];
  const bugs = bugWarning(spec);
  return {
    spec,
    warnings: bugs ? [...warnings, bugs] : warnings,
    notices,
    objects,
    missing,
    outputs: lockedOutputs(lock),
  };
}

function missingFrom({ spec, objects }: Lock): MissingObject[] {
  const bundle = objects.find(({ kind, metadata }) => kind === "ConfigMap" && metadata.name === trustBundleName(spec));
  const again =
    ". The lock file takes the CA only when it is created, so to pass it, delete that file first, and afterwards any pods that wait";
  return missingObjects(spec, bundle && "known").map((each) =>
    each.kind === "ConfigMap" ? { ...each, why: `${each.why}${again}` } : each,
  );
}

/** Throws `LockFileError` if the file was copied from another cluster, whose objects it would render. */
export function assertSameCluster(path: string, locked: EtcdSpec, wanted: EtcdSpec): void {
  const keys = (["namespace", "name"] as const).filter((key) => locked[key] !== wanted[key]);
  if (keys.length === 0) return;
  const back = keys.map((key) => `${keyName(key)} back to ${locked[key]}`).join(" and ");
  throw new LockFileError(
    path,
    `belongs to the cluster ${locked.namespace}/${locked.name}, but the config is for ${wanted.namespace}/${wanted.name}`,
    `If the file is a copy, delete it, and set \`new: true\` (for pulumi-etcd-synth: --new). Otherwise set ${back}, because a running cluster cannot be moved or renamed`,
  );
}

function* noticesOf(
  source: LockedSource,
  spec: EtcdSpec,
  lock: Lock | undefined,
  isNew: boolean,
): Iterable<ConfigProblem> {
  if (!lock) {
    const next = spec.backup?.restore ? `, apply, and run ${updateCommand()}, which restores the snapshot` : "";
    yield problem("lock", source.lock, "was created for a new cluster", `Commit it${next}`);
  } else if (!same(lock.spec, spec)) {
    const rule = "has a different config, so these objects do not contain your changes";
    yield problem("lock", source.lock, rule, `Run ${updateCommand()}, which changes the running cluster`);
  }
  if (!isNew || !lock?.serial) return;
  const fix = `Remove it. If the data is lost, apply these objects, and then either name a snapshot in backup.restore.snapshot and run ${updateCommand()}, or add --start-empty to that command for an empty cluster`;
  yield problem("new", true, "has no effect, because the lock file is of a cluster that has run", fix);
}

/**
 * Applications get new endpoints at the end of an update, when the members serve them. They get the name of a Secret or
 * of the trust bundle with the stage that creates it, because a pod that mounts a missing object cannot start.
 */
function lockedOutputs(lock: Lock): Lock["outputs"] {
  const { outputs, spec, objects } = lock;
  const coming = outputsOf(spec);
  const secrets = issuedSecrets(lock).map(({ secretName }) => secretName);
  const issued = (name: string | undefined): string | undefined => secrets.find((each) => each === name);
  const bundle = objects.find(({ kind, metadata }) => kind === "ConfigMap" && metadata.name === coming.trustBundleName);
  const added = Object.entries(coming.clientSecretNames).filter(([, name]) => issued(name));
  return {
    ...outputs,
    clientSecretName: outputs.clientSecretName ?? issued(coming.clientSecretName),
    clientSecretNames: { ...Object.fromEntries(added), ...outputs.clientSecretNames },
    trustBundleName: outputs.trustBundleName ?? bundle?.metadata.name,
  };
}
