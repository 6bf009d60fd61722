import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import { relative, resolve } from "node:path";
import { CDK8S_TERMS, ConfigError, durationSeconds, useTerms } from "../../config";
import { LockFileError, readLock, writeLock } from "../../construct/lock-file";
import type { LockedSource } from "../../construct/locked-cluster";
import { stackTerms } from "../../construct/update-command";
import { codeOf, failureText, Refusal } from "../../engine/driver";
import { exitCodeOf, readOptions, type Streams, UserError } from "../shared";
import { stackSource } from "../synth/locked";
import { connect } from "./connect";
import type { Operator } from "./ports";
import { ApplyCommand, readApp } from "./shell";
import { ask, onInterruption, Terminal } from "./terminal";
import { update } from "./update";

const USAGE = `Usage:
  pulumi-etcd-update [--app COMMAND] [--lock FILE] [OPTIONS]
  pulumi-etcd-update --stack STACK.yaml --lock FILE [--ca CA.pem] [--no-validate] [OPTIONS]

Changes a running cluster to the props of a cdk8s app, or to the config of a stack file. It writes each
stage to the lock file, waits until that is applied, and restarts the members one at a time.

  --app         runs the cdk8s app. Default: the app of cdk8s.yaml
  --lock        the lock file. A cdk8s app needs it only if it has several clusters
  --apply       a shell command that renders and applies or commits your manifests, once for each stage.
                $ETCD_CHANGE describes the stage. Default: you are asked to do that
  --preview     only show the plan
  --expect-no-changes
                with --preview: exit with code 1 if there is anything to do, or an outage is near
  -y, --yes     do not ask for confirmation
  --timeout     how long to wait for a stage to be applied, such as 30m. Default: no limit
  --write-lock  write the lock file from the cluster if it is missing, damaged or out of date
  --start-empty if no member has any data, start an empty cluster instead of restoring a snapshot
`;

const OPTIONS = {
  help: { type: "boolean", short: "h" },
  app: { type: "string" },
  stack: { type: "string" },
  lock: { type: "string" },
  ca: { type: "string" },
  "no-validate": { type: "boolean" },
  apply: { type: "string" },
  preview: { type: "boolean" },
  "expect-no-changes": { type: "boolean" },
  yes: { type: "boolean", short: "y" },
  timeout: { type: "string" },
  "write-lock": { type: "boolean" },
  "start-empty": { type: "boolean" },
} as const;

type Values = ReturnType<typeof readOptions<typeof OPTIONS>>["values"];

/** Runs the command, and returns its exit code. */
export function run(args: string[], streams: Streams): Promise<number> {
  return exitCodeOf(updateCluster(args, streams), streams);
}

async function updateCluster(args: string[], streams: Streams): Promise<void> {
  const { values, positionals } = readOptions(args, USAGE, OPTIONS);
  if (values.help) return streams.out(USAGE);
  if (positionals.length > 0)
    throw new UserError(`Unexpected argument '${positionals[0]}'. Put a command in quotes\n\n${USAGE}`);
  if (values["expect-no-changes"] && !values.preview) throw new UserError("--expect-no-changes needs --preview");
  const timeoutMs = timeoutOf(values.timeout);
  const restoreTerms = useTerms(() =>
    values.stack === undefined ? CDK8S_TERMS : stackTerms(values.stack, values.lock ?? "FILE"),
  );
  const terminal = new Terminal(streams);
  const apply = values.apply === undefined ? undefined : new ApplyCommand(values.apply);
  let stopListening: (() => void) | undefined;
  try {
    const source = sourceOf(values);
    if (!values.preview) stopListening = onInterruption(() => terminal.interrupted());
    const { ports, server } = connect(terminal);
    const operator = { ...operatorOf(source, terminal, apply, values.yes === true), server, timeoutMs };
    const hasWork = await update(ports, operator, source, {
      isPreview: values.preview,
      writesLock: values["write-lock"],
      startsEmpty: values["start-empty"],
    });
    if (hasWork && values["expect-no-changes"])
      throw new UserError("The cluster has changes or an outage is near, but no changes were expected");
    if (!hasWork) terminal.plan(["No changes."]);
  } catch (error) {
    if (error instanceof UserError) throw error;
    if (error instanceof LockFileError) throw new UserError(error.message);
    // A stack trace is only useful for a bug in this package.
    const isExpectedError =
      error instanceof ConfigError || error instanceof Refusal || codeOf(error) !== "ETCD_UNEXPECTED";
    throw isExpectedError ? new UserError(failureText(error)) : error;
  } finally {
    stopListening?.();
    apply?.stop();
    restoreTerms();
  }
}

function timeoutOf(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  const seconds = durationSeconds(text);
  if (!seconds || seconds < 0) throw new UserError(`--timeout ${text}: must be a duration, such as 90s, 30m or 48h`);
  return seconds * 1000;
}

function sourceOf(values: Values): LockedSource {
  const { stack, app, lock } = values;
  if (stack !== undefined) {
    if (lock === undefined || app !== undefined)
      throw new UserError("--stack needs --lock, and cannot be used with --app");
    return stackSource(stack, { ...values, lock });
  }
  if (values.ca !== undefined || values["no-validate"])
    throw new UserError("--ca and --no-validate need --stack. A cdk8s app has the props ca and validate");
  const { sources, failure } = readApp(app);
  const [source, other] = sources.filter((each) => lock === undefined || each.lock === resolve(lock));
  // If the app failed on an invalid lock file or invalid props, continue: the update explains these errors better.
  if (failure && !(source && source === sources.at(-1) && /LockFileError|ConfigError/.test(failure)))
    throw new UserError(failure);
  const all = sources.map((each) => relative(".", each.lock)).join(", ");
  if (!source) throw new UserError(all ? `No cluster of the app has this lock file. Pass one of: ${all}` : NO_LOCK);
  if (other && sources.filter((each) => each.lock === source.lock).length > 1)
    throw new UserError(`Several clusters of the app have the lock file ${source.lock}. Give each its own`);
  if (other) throw new UserError(`The app has several clusters. Pass --lock with one of: ${all}`);
  return source;
}

const NO_LOCK = "The app has no EtcdCluster of pulumi-etcd/cdk8s. See docs/gitops.md#in-a-cdk8s-app";

function operatorOf(
  { lock, config }: LockedSource,
  terminal: Terminal,
  command: ApplyCommand | undefined,
  isConfirmed: boolean,
): Omit<Operator, "server"> {
  const startedAt = performance.now();
  return {
    holder: `${hostname()}/${process.pid}/${randomUUID().slice(0, 8)}`,
    readLock: () => readLock(lock),
    writeLock: (content) => writeLock(lock, content),

    async apply(change) {
      const manual = `. Render your manifests now, and apply them or commit them with ${relative(".", lock)}`;
      terminal.plan([`apply: ${change}${command ? "" : manual}`]);
      await command?.run(`${config.name ?? "etcd"}: ${change}`);
    },

    finished(due) {
      const seconds = Math.round((performance.now() - startedAt) / 1000);
      const reminder = `Commit ${relative(".", lock)}, unless your apply command has done that.`;
      terminal.plan([`Finished in ${seconds} s. ${reminder}`, ...(due ? [due] : [])]);
    },

    async confirm() {
      if (!isConfirmed) await ask();
      return !isConfirmed;
    },
  };
}
