import {
  ConfigError,
  type ConfigProblem,
  type EtcdSpec,
  keyName,
  type ParsedConfig,
  parseSpec,
  problem,
  withStatelessVersion,
} from "../config";
import { finalStage, openBootstrap } from "../manifests";
import { validateKubernetesFields } from "./kubernetes-fields";
import { digestOf, firstLock, isBootstrap, type Lock, markedObjects } from "./lock";
import { missingLock, readLock, writeLock } from "./lock-file";
import { missingObjects, outputsOf, type Rendered, trustOf } from "./objects";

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

/** Parses the config. If it names no version, the `running` spec's version is kept; a `"new"` cluster gets the default. */
export function wantedConfig(source: LockedSource, running: EtcdSpec | "new" | undefined): ParsedConfig {
  const { config, chartNamespace: namespace } = source;
  // Creating the chart's namespace is up to the app.
  const inherits = config.namespace === undefined && namespace !== undefined;
  const placed = inherits ? { ...config, namespace, createNamespace: config.createNamespace ?? false } : config;
  const isPinned = config.version != null || config.image != null || running === "new";
  const parsed = parseSpec(
    isPinned ? placed : running ? { ...placed, version: running.version } : withStatelessVersion(placed),
  );
  if (source.validate) validateKubernetesFields(parsed.spec);
  const unsupported = [...unsupportedKeys(parsed.spec)];
  if (unsupported.length > 0) throw new ConfigError(unsupported);
  return parsed;
}

function* unsupportedKeys({ tls, migrate, backup, rollout }: EtcdSpec): Iterable<ConfigProblem> {
  const rule = "is not supported with a lock file";
  if (tls?.ca)
    yield problem(
      "tls.ca",
      undefined,
      `${rule}, which cannot keep a private key`,
      `Use ${keyName("tls.issuer")}, or ${keyName("tls.secrets")}`,
    );
  if (migrate) yield problem("migrate", undefined, rule, "Remove it, and move the data with a snapshot");
  if (backup?.restore)
    yield problem("backup.restore", undefined, rule, "Remove it, and follow docs/backups.md#restore-with-gitops");
  if (rollout.recover !== undefined)
    yield problem("rollout.recover", rollout.recover, rule, "Remove it, and follow docs/reference/manual-recovery.md");
}

export interface LockedRendering extends Rendered, Pick<ParsedConfig, "spec" | "warnings"> {
  /** What the user has to do about the lock file. */
  notices: ConfigProblem[];
}

/** Renders a cluster from its lock file, which is created for a new cluster. Throws `LockFileError` and `ConfigError`. */
export function renderLocked(source: LockedSource, isNew: boolean): LockedRendering {
  const found = readLock(source.lock);
  if (!found && !isNew) throw missingLock(source.lock);
  const { spec, warnings } = wantedConfig(source, found?.spec ?? "new");
  const lock = found ?? firstLock(spec, trustOf(spec, source.ca));
  if (!found) writeLock(source.lock, lock);
  const isFirst = lock.serial === 0;
  const open = isFirst && isNew && openBootstrap(lock.spec, finalStage(lock.spec).peer);
  const objects = markedObjects(lock).map((each) =>
    open && isBootstrap(each, lock.spec) ? { ...each, data: open } : each,
  );
  const missing = isFirst ? missingObjects(lock.spec, trustOf(lock.spec, source.ca)) : [];
  const notices = [...noticesOf(source, spec, found, isNew)];
  return { spec, warnings, notices, objects, missing, outputs: outputsDuring(lock, spec) };
}

function* noticesOf(
  source: LockedSource,
  spec: EtcdSpec,
  lock: Lock | undefined,
  isNew: boolean,
): Iterable<ConfigProblem> {
  if (!lock) yield problem("lock", source.lock, "was created for a new cluster", "Commit it");
  else if (digestOf(lock.spec) !== digestOf(spec)) {
    const rule = "has a different config, so these objects do not contain your changes";
    yield problem("lock", source.lock, rule, "Run `npx pulumi-etcd-update`, which changes the running cluster");
  }
  if (isNew && lock?.serial) yield problem("new", true, "has no effect, because the cluster exists", "Remove it");
}

/**
 * Applications get new endpoints only once the members serve them. They get new Secret names earlier, because their
 * pods wait for the Secret.
 */
function outputsDuring({ outputs }: Lock, spec: EtcdSpec): Lock["outputs"] {
  const coming = outputsOf(spec, !outputs.clientSecretName && spec.tls !== undefined);
  return {
    ...outputs,
    clientSecretName: outputs.clientSecretName ?? coming.clientSecretName,
    clientSecretNames: { ...coming.clientSecretNames, ...outputs.clientSecretNames },
    trustBundleName: outputs.trustBundleName ?? coming.trustBundleName,
  };
}
