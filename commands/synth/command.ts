import { describeProblem, STACK_FILE_TERMS, useTerms, withTerms } from "../../config";
import { refuseRenaming, workloadFile } from "../../construct/kustomize";
import { renderLocked } from "../../construct/locked-cluster";
import { stackTerms } from "../../construct/update-command";
import { exitCodeOf, readOptions, type Streams, UserError } from "../shared";
import { deleteRemoved, stackSource } from "./locked";
import { refuseRemovedOptions } from "./removed-options";
import { describeMissing, toYaml, writeYaml } from "./yaml";

const USAGE = `Usage:
  pulumi-etcd-synth STACK.yaml --lock FILE [--new] [--ca CA.pem] [--no-validate] [-o DIR]

Writes the Kubernetes objects of a cluster as YAML, to standard output or into DIR.

  --lock     the lock file to render, which pulumi-etcd-update changes
  --new      for a cluster that does not exist yet: creates the lock file, and lets the members form the cluster
  --ca       with --new: the CA certificates that members and clients trust, PEM
  -o         output directory, with one file per object
  --no-validate
             do not check sidecars, affinities and the like against the schema of Kubernetes
`;

const OPTIONS = {
  help: { type: "boolean", short: "h" },
  lock: { type: "string" },
  new: { type: "boolean" },
  "no-validate": { type: "boolean" },
  ca: { type: "string" },
  output: { type: "string", short: "o" },
} as const;

/** Runs the command, and returns its exit code. */
export function run(args: string[], streams: Streams): Promise<number> {
  const restoreTerms = useTerms(() => STACK_FILE_TERMS);
  return exitCodeOf(synthesize(args, streams), streams).finally(restoreTerms);
}

async function synthesize(args: string[], streams: Streams): Promise<void> {
  refuseRemovedOptions(args);
  const { values, positionals } = readOptions(args, USAGE, OPTIONS);
  if (values.help) return streams.out(USAGE);
  const [stack, other] = positionals;
  if (!stack || other !== undefined) throw new UserError(`one stack file is needed\n\n${USAGE}`);
  const { lock, output } = values;
  if (!lock) throw new UserError(lockRequired(stack));
  const source = stackSource(stack, { ...values, lock });
  const { spec, objects, missing, warnings, notices } = withTerms(stackTerms(stack, lock), () =>
    renderLocked(source, values.new === true),
  );
  if (output === undefined) streams.out(toYaml(objects, missing));
  else refuseRenaming(output, (file) => file.startsWith(`${workloadFile(spec)}.`));
  const leftovers = output === undefined ? [] : deleteRemoved(writeYaml(output, objects, missing), objects);
  const lines = [
    ...leftovers.map((file) => `${file} is not part of the cluster. If it is from an earlier run, delete it.`),
    ...missing.map(describeMissing),
    ...warnings.map((each) => `${describeProblem(each)}.`),
    // The notices are about the construct's props `lock` and `new`, which are options here.
    ...withTerms({ ...STACK_FILE_TERMS, keyPrefix: "--" }, () => notices.map((each) => `${describeProblem(each)}.`)),
  ];
  for (const line of lines) streams.error(`${line}\n`);
}

function lockRequired(stack: string): string {
  return `--lock is required, because applying a changed config at once can stop a running cluster.
For a new cluster, add \`--lock etcd.lock.json --new\`.
For a running one, add \`--lock etcd.lock.json\` but not --new, and first run \`npx pulumi-etcd-update --stack ${stack} --lock etcd.lock.json --write-lock\`, with your --ca if you have one: see docs/gitops.md#move-a-running-cluster-to-a-lock-file`;
}
