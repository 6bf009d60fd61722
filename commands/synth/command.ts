import {
  bootstrapName,
  bugWarning,
  describeProblem,
  type EtcdSpec,
  keyName,
  STACK_FILE_TERMS,
  usesPeerServices,
  useTerms,
  withTerms,
} from "../../config";
import { validateKubernetesFields } from "../../construct/kubernetes-fields";
import { renderLocked } from "../../construct/locked-cluster";
import { foreignDataKey, renderSettled } from "../../construct/objects";
import { exitCodeOf, readOptions, type Streams, UserError } from "../shared";
import { deleteRemoved, stackSource } from "./locked";
import { lockedRestoreObjects, restoreObjects, withoutMembers } from "./restore";
import { readStackFile } from "./stack-file";
import { furtherCas, trustedCas } from "./trusted-cas";
import { describeMissing, toYaml, writeYaml } from "./yaml";

const USAGE = `Usage:
  pulumi-etcd-synth STACK.yaml [--lock FILE] [--new | --stopped] [--ca CA.pem] [-o DIR]
  pulumi-etcd-synth STACK.yaml [--lock FILE] --restore SNAPSHOT

Writes the Kubernetes objects of a stack config as YAML, to standard output or into DIR.

  --lock     render from this lock file, which pulumi-etcd-update changes. --new creates it
  --new      for a cluster that does not exist yet: its members form it
  --stopped  the same objects, but the workload runs no member
  --restore  only the pods that write a snapshot to the volumes of stopped members
  --ca       CA certificates that members and clients trust, PEM
  -o         output directory: one file per object; with --walk, one subdirectory per stage
  --no-validate
             do not check sidecars, affinities and the like against the schema of Kubernetes
`;

/** Runs the command, and returns its exit code. */
export function run(args: string[], streams: Streams): Promise<number> {
  const restoreTerms = useTerms(() => STACK_FILE_TERMS);
  return exitCodeOf(synthesize(args, streams), streams).finally(restoreTerms);
}

async function synthesize(args: string[], streams: Streams): Promise<void> {
  const { values, positionals } = readOptions(args, USAGE, OPTIONS);
  if (values.help) return streams.out(USAGE);
  const { ca, output } = values;
  const [first] = positionals;
  assertOneMode(values);
  if (values.walk) throw new UserError("--walk was removed. Run pulumi-etcd-update: see docs/gitops.md");
  if (!first || positionals.length > 1) throw new UserError(`one stack file is needed\n\n${USAGE}`);
  if (values["old-ca"] !== undefined) throw new UserError("--old-ca needs --walk");
  if (values.lock !== undefined) return writeLocked(first, { ...values, lock: values.lock }, streams);
  const spec = readStackFile(first);
  if (!values["no-validate"]) validateKubernetesFields(spec);
  if (values.restore !== undefined) return streams.out(toYaml(restoreObjects(spec, values.restore), []));
  if (values.new) assertOwnData(spec);
  const trusted = trustedCas(spec, ca);
  writeSettled(
    spec,
    trusted,
    { isNew: values.new === true, isStopped: values.stopped === true, folder: output },
    streams,
  );
}

function assertOneMode(values: Partial<Record<keyof typeof OPTIONS, unknown>>): void {
  const [mode, other] = (["restore", "stopped", "new", "walk"] as const).filter((name) => values[name] !== undefined);
  if (other && mode !== "new") throw new UserError(`--${mode} cannot be used with --${other}\n\n${USAGE}`);
  if (mode === "restore" && values.output !== undefined)
    throw new UserError(
      "--restore cannot be used with -o: these objects must not be committed, because pruning them would delete the members' volumes. Apply them directly, as docs/reference/manual-restore.md says",
    );
}

function assertOwnData(spec: EtcdSpec): void {
  const key = foreignDataKey(spec);
  if (key)
    throw new UserError(
      `--new cannot be used with ${keyName(key)}: only \`pulumi up\` copies the data to the new members. Remove the key to start without data`,
    );
}

const OPTIONS = {
  help: { type: "boolean", short: "h" },
  lock: { type: "string" },
  new: { type: "boolean" },
  "no-validate": { type: "boolean" },
  stopped: { type: "boolean" },
  restore: { type: "string" },
  walk: { type: "boolean" },
  ca: { type: "string" },
  "old-ca": { type: "string" },
  output: { type: "string", short: "o" },
} as const;

function unregisteredPeers(): string {
  return `Members use the Services of ${keyName("service.stablePeers")} only after you have registered them: see docs/peers.md#with-gitops.`;
}

function writeSettled(
  spec: EtcdSpec,
  trusted: string | undefined,
  { isNew, isStopped, folder }: { isNew: boolean; isStopped: boolean; folder: string | undefined },
  streams: Streams,
): void {
  const { objects: running, missing } = renderSettled(spec, trusted, isNew);
  const objects = isStopped ? withoutMembers(running, spec) : running;
  if (folder === undefined) streams.out(toYaml(objects, missing));
  else noteLeftovers(writeYaml(folder, objects, missing), streams);
  const bootstrap = `ConfigMap ${bootstrapName(spec)}`;
  const start = isNew
    ? `${bootstrap} lets members without data form a new cluster. When all members run, render again without --new`
    : `${bootstrap} lets no member without data start. For a cluster that does not exist yet, render with --new first`;
  const next = isStopped ? "The workload runs no member. To start them, render again without --stopped" : start;
  const peers = isNew && usesPeerServices(spec) ? [unregisteredPeers()] : [];
  note(streams, [
    ...missing.map(describeMissing),
    ...casToAdd(spec, trusted),
    ...knownBugs(spec),
    `${next}.`,
    ...peers,
    ...(isStopped ? [] : [WITHOUT_LOCK]),
  ]);
}

const WITHOUT_LOCK =
  "Without --lock, a TLS change that you apply to a running cluster stops it when the members next restart: see docs/gitops.md.";

type Values = ReturnType<typeof readOptions<typeof OPTIONS>>["values"];

function writeLocked(stack: string, values: Values & { lock: string }, streams: Streams): void {
  const {
    lock,
    spec,
    objects: running,
    missing,
    notices,
  } = renderLocked(stackSource(stack, values), values.new === true);
  const whole = values.stopped ? withoutMembers(running, lock.spec) : running;
  const objects = values.restore === undefined ? whole : lockedRestoreObjects(lock, values.restore);
  if (values.output === undefined) streams.out(toYaml(objects, missing));
  else noteLeftovers(deleteRemoved(writeYaml(values.output, objects, missing), objects), streams);
  // The notices are about the construct's props `lock` and `new`, which are options here.
  const own = withTerms({ ...STACK_FILE_TERMS, keyPrefix: "--" }, () =>
    notices.map((each) => `${describeProblem(each)}.`),
  );
  note(streams, [...missing.map(describeMissing), ...knownBugs(spec), ...own]);
}

function casToAdd(spec: EtcdSpec, trusted: string | undefined): string[] {
  const further = trusted === undefined ? [] : furtherCas(spec);
  return further.length === 0 ? [] : [`The --ca file must also contain the certificates of ${further.join(", ")}.`];
}

function knownBugs(spec: EtcdSpec): string[] {
  const warning = bugWarning(spec);
  return warning ? [`${describeProblem(warning)}.`] : [];
}

function noteLeftovers(files: string[], streams: Streams): void {
  note(
    streams,
    files.map((file) => `${file} is not part of the cluster. If it is from an earlier run, delete it.`),
  );
}

function note(streams: Streams, lines: string[]): void {
  for (const line of lines) streams.error(`${line}\n`);
}
