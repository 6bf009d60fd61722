import { appendFileSync } from "node:fs";
import { resolve } from "node:path";
import {
  bugWarning,
  ConfigError,
  type ConfigProblem,
  type EtcdSpec,
  keyName,
  orFault,
  PemError,
  parseSpec,
  problem,
  readCas,
  withStatelessVersion,
} from "../config";
import { validateKubernetesFields } from "./kubernetes-fields";
import { type LockedRendering, renderLocked, SOURCES_FILE } from "./locked-cluster";
import { foreignDataKey, renderSettled, trustOf } from "./objects";

/** The props that are not keys of the stack config. */
interface Props {
  lock?: string | undefined;
  ca?: string | undefined;
  new?: boolean | undefined;
  validate?: boolean | undefined;
}

/** Renders the construct's props. The construct prints the notices, and exposes the warnings as a property. */
export function renderProps(props: Props, chartNamespace: string | undefined): LockedRendering {
  const { ca, new: isNew = false, validate = true, lock, ...config } = props;
  // In JavaScript, the string "false" is truthy, and would let members without data form a new cluster.
  if (typeof isNew !== "boolean")
    throw new ConfigError([problem("new", isNew, "must be true or false", "Write it without quotes")]);
  const pem = ca === undefined ? undefined : orFault(() => readCas(ca));
  if (pem instanceof PemError)
    throw new ConfigError([problem("ca", undefined, "must contain CA certificates", `It ${pem.message}`)]);
  if (lock === undefined) return withBugs(renderUnlocked(config, { pem, isNew, validate, chartNamespace }));
  if (typeof lock !== "string" || lock === "")
    throw new ConfigError([problem("lock", lock, "must be the path of a file", 'Write `lock: "etcd.lock.json"`')]);
  const source = { lock: resolve(lock), config, ca: pem, chartNamespace, validate };
  const asked = process.env[SOURCES_FILE];
  if (asked) appendFileSync(asked, `${JSON.stringify(source)}\n`);
  // If `pulumi-etcd-update` is only collecting the props, create no lock file and do not tell the user to run it.
  const rendered = withBugs(renderLocked(source, isNew && !asked));
  return asked ? { ...rendered, notices: [] } : { ...rendered, warnings: [...rendered.warnings, ...rendered.notices] };
}

function withBugs(rendered: LockedRendering): LockedRendering {
  const bugs = bugWarning(rendered.spec);
  return bugs ? { ...rendered, warnings: [...rendered.warnings, bugs] } : rendered;
}

interface Unlocked {
  pem: string | undefined;
  isNew: boolean;
  validate: boolean;
  chartNamespace: string | undefined;
}

function renderUnlocked(config: Record<string, unknown>, options: Unlocked): LockedRendering {
  const { spec, warnings } = parseSpec(withStatelessVersion(config));
  if (options.validate !== false) validateKubernetesFields(spec);
  const key = options.isNew ? foreignDataKey(spec) : undefined;
  if (key) {
    const rule = `cannot be combined with ${keyName(key)}: only \`pulumi up\` copies the data to the new members`;
    throw new ConfigError([problem("new", true, rule, "Remove that key to start without data")]);
  }
  const misplaced = config.namespace === undefined ? otherNamespace(spec, options.chartNamespace) : [];
  const rendered = renderSettled(spec, trustOf(spec, options.pem), options.isNew);
  return { ...rendered, spec, warnings: [...warnings, ...misplaced], notices: [UNLOCKED, ...misplaced] };
}

/** A notice rather than a warning, because existing apps may fail their synthesis on any warning. */
export const UNLOCKED = problem(
  "lock",
  undefined,
  "is not set, so a TLS change that you apply to a running cluster stops it when the members next restart",
  "Use a lock file, as in docs/gitops.md#move-a-running-cluster-to-a-lock-file",
);

/**
 * Without a lock file, there is no way to know whether the cluster already runs, so it cannot take the chart's
 * namespace.
 */
function otherNamespace({ namespace }: EtcdSpec, ofChart: string | undefined): ConfigProblem[] {
  if (ofChart === undefined || ofChart === namespace) return [];
  const rule = `is not set, so the cluster is in the namespace ${namespace}, and not in ${ofChart} like its chart`;
  const fix = `If it runs there, set it to "${namespace}". A new cluster with \`lock\` takes the chart's namespace`;
  return [problem("namespace", undefined, rule, fix)];
}
