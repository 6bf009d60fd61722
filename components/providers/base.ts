import type * as pulumi from "@pulumi/pulumi";
import { ConfigError, type EtcdSpec, FORMAT, PULUMI_TERMS, useTerms } from "../../config";
import { access, codeOf, failureText, type RecordedObjects, Refusal } from "../../engine/driver";
import { tolerate } from "../../engine/ports";
import type { AlteredObject } from "../state/altered";
import { appliesNothing } from "../state/cli-command";
import { isUnknown, toWire, UNKNOWN, wireName } from "../state/wire";
import { needsRewrite, REWRITE_NOTE, upgrade } from "../upgrade/state";
import { dependencyProblem } from "../upgrade/unrecorded";
import { configureAccess } from "./access";
import { type Connection, isReconnected, WrongGuess } from "./connection";
import { mayDeleteUnreachable } from "./delete-unreachable";
import { logged } from "./engine-log";
import { EngineReport } from "./report";
import { Command, type Session } from "./session";

export { isUnknown, UNKNOWN };

/** What a program reads from the state about its Kubernetes objects. */
export type RecordedState = RecordedObjects & { altered?: AlteredObject[] };

/** Inputs of every dynamic resource. Changing them affects at most the state, never the cluster. */
export interface CommonInputs {
  /** URN of the resource itself, to show progress in its row. */
  resourceUrn: string;
  /** Whether this is a preview. `check` removes it from the inputs. */
  dryRun?: boolean;
  /** The spec that later resources will get, so that reads can start early. `check` removes it from the inputs. */
  coming?: EtcdSpec;
  /** The Kubernetes objects in the state. Only a component's first resource gets it. `check` removes it from the inputs. */
  recorded?: RecordedState;
  /** The Kubernetes cluster of an explicit provider. If absent, the stack config or kubectl's context applies. */
  connection?: Connection;
  /** The prefix of config keys in messages, if it is not `etcd`. It is stored, because a destroy does not run the program. */
  keyPrefix?: string;
  [key: string]: unknown;
}

/** Ports that can cache reads. The ports for hosts and for tests have neither method. */
export interface Viewing {
  /** Call this when a check has finished. */
  checked?(): void;
  /** Returns the ports with a fresh read cache (`Memory`), like the ports that a check gets. */
  view?(): this;
}

/** The resource-specific part of a dynamic provider. `P` is the type of the ports that it needs. */
export interface Methods<I extends CommonInputs, P> {
  /** The resource's ID in Pulumi's state. */
  id(inputs: I): string;
  /**
   * Reads the cluster, in previews and before updates. The result is added to the inputs, so that previews show it.
   * Throws `Refusal` if the update must not start.
   */
  check(ports: P, olds: Partial<I>, news: I, session: Session): Promise<object>;
  /** Fallback inputs for when a preview cannot read the cluster. The result of `check` overrides them. */
  inputsWithoutPlan?(olds: Partial<I>, news: I): object;
  /** Whether an update has something to do. */
  diff(olds: I, news: I): boolean;
  /** Extra preview lines that need the outputs of the last update, which `check` does not get. */
  recall?(outputs: I, session: Session): string[];
  /** Inputs whose change replaces the resource. Pulumi creates the new one before it deletes the old one. */
  replacing?: readonly (keyof I & string)[];
  /**
   * Called before Pulumi deletes another resource in order to replace it. `stored` holds the inputs of the last update,
   * in which values from that other resource are unknown. A refusal ends the command before anything is deleted.
   */
  veto?(outputs: I, stored: I): Refusal | undefined;
  /** Creates the resource, or updates it from `olds`. Returns the outputs to add to the inputs. */
  apply?(ports: P, olds: Partial<I>, news: I, session: Session): Promise<object>;
  /** Whether `apply` is called. Default: always. */
  needsApply?(news: I): boolean;
  /** Whether this is the last resource of its cluster's update, and so finishes the summary. */
  isLast?(news: I): boolean;
  /** The outputs after a refresh, or undefined if the resource is gone. Default: the old outputs. */
  read?(ports: P, outputs: I): Promise<object | undefined>;
  /** Whether a refresh shows the resource as changed. `outputs` are from before the refresh. Default: false. */
  drifted?(outputs: I, read: I): boolean;
  delete?(ports: P, outputs: I): Promise<void>;
}

/**
 * Wraps `methods` in the dynamic provider interface that Pulumi calls.
 *
 * @param connect Opens the ports for a resource.
 */
export function provider<I extends CommonInputs, P>(
  connect: (inputs: I, session: Session) => P | Promise<P>,
  methods: Methods<I, P>,
  command = new Command(),
) {
  const open = (inputs: I): P | Promise<P> => connect(inputs, command.sessionOf(inputs));
  const parse = readFields<I>;
  // Pulumi fails on undefined values at any depth. The JSON round trip removes them.
  const write = (fields: object) => toWire({ ...JSON.parse(JSON.stringify(fields)), format: FORMAT });
  const renamed = (olds: I, news: I) => (methods.replacing ?? []).filter((field) => olds[field] !== news[field]);
  const vetoOf = (outputs: I, stored: I): Refusal | undefined => {
    const problem = dependencyProblem(outputs, stored);
    return problem ? new Refusal([problem]) : methods.veto?.(outputs, stored);
  };
  const apply = async (olds: Partial<I>, news: I) =>
    write({
      ...news,
      ...(methods.apply &&
        methods.needsApply?.(news) !== false &&
        (await methods.apply(await open(news), olds, news, command.sessionOf(news)))),
    });
  const finish = async (news: I): Promise<void> => {
    if (!isUnknown(news.spec) && methods.isLast?.(news)) command.logOf(news.resourceUrn)?.finish();
    await logged();
  };
  /** Flushes the log before returning, because the CLI may end this process as soon as it has the result. */
  const logging = <T>({ resourceUrn }: I, work: () => Promise<T>): Promise<T> =>
    (command.logOf(resourceUrn)?.during(work) ?? work()).finally(logged).catch(failWithCode);
  // Pulumi also calls `diff` after `read`, passing the last update's inputs, whose plan is out of date. So remember
  // whether the refresh found drift.
  const refreshed = new Map<string, boolean>();
  const checked = new Set<string>();
  return {
    configure: configureAccess,

    async check(olds: object, news: object): Promise<CheckResult> {
      const [before, wanted] = [parse(olds), parse(news)];
      noteKeyPrefix(wanted);
      checked.add(wanted.resourceUrn);
      command.noteConnection(wanted);
      const inputs = { ...wanted, ...methods.inputsWithoutPlan?.(before, wanted) };
      const look = async (): Promise<object> => {
        const ports = await open(wanted);
        return methods
          .check(ports, before, inputs, command.sessionOf(inputs))
          .finally(() => (ports as Viewing | undefined)?.checked?.());
      };
      // Retry once, so that a short outage does not stop an update halfway.
      const patiently = async (): Promise<object> => (await look().catch(tolerate("unreached"))) ?? look();
      const result = await check(inputs, unknownInputs(wanted), inputs.dryRun === false ? patiently : look);
      if (inputs.dryRun && needsRewrite(olds) && isRollout(inputs))
        new EngineReport(inputs.resourceUrn).plan([REWRITE_NOTE]);
      if (result.failures.length > 0) command.logOf(inputs.resourceUrn)?.fail();
      // Flush the log: the CLI ends this process after a preview's last check, even if lines are still being sent.
      await logged();
      return { ...result, inputs: write(result.inputs) };
    },

    /** Always sets `changes`. Otherwise Pulumi would compare the inputs itself and show the hidden ones. */
    async diff(_id: string, olds: object, news: object): Promise<pulumi.dynamic.DiffResult> {
      const [before, after] = [parse(olds), parse(news)];
      // A `diff` without a prior `check` means that Pulumi is asking what a deletion would replace. `destroy --target`
      // asks too, but there the deletion is intended.
      const veto = checked.has(after.resourceUrn) ? undefined : vetoOf(before, after);
      if (veto && !appliesNothing()) failWithCode(veto);
      const drifted = checked.has(after.resourceUrn) ? undefined : refreshed.get(before.resourceUrn);
      if (drifted !== undefined) return { changes: drifted };
      if (methods.recall) new EngineReport(after.resourceUrn).plan(methods.recall(before, command.sessionOf(after)));
      const fields = renamed(before, after);
      // An unknown name is most likely unchanged. The update runs the diff again with the real value.
      const replaces = fields.filter((field) => !isUnknown(after[field])).map(wireName);
      if (fields.length > 0) return { changes: true, ...(replaces.length > 0 && { replaces }) };
      const hasWork = methods.diff(before, after);
      if (!hasWork) await finish(after);
      return { changes: hasWork || needsRewrite(olds) || isReconnected(before, after) };
    },

    async create(inputs: object) {
      const news = parse(inputs);
      const outs = await logging(news, () => apply({}, news));
      await finish(news);
      return { id: methods.id(news), outs };
    },

    async read(id: string, outputs: object) {
      const before = parse(outputs);
      noteKeyPrefix(before);
      const { read } = methods;
      const refresh = async (): Promise<object | undefined> => {
        if (!read) return before;
        return (await mayDeleteUnreachable(before, () => open(before)))
          ? undefined
          : read(access.viewOf(await open(before)), before);
      };
      const after = await refresh().catch(failWithCode);
      if (after) refreshed.set(before.resourceUrn, methods.drifted?.(before, after as I) ?? false);
      return after ? { id, props: write(after) } : { id: "", props: {} };
    },

    async update(_id: string, olds: object, news: object) {
      const [before, after] = [parse(olds), parse(news)];
      if (!methods.diff(before, after))
        return {
          outs: write(needsRewrite(olds) ? { ...before, ...after } : { ...before, connection: after.connection }),
        };
      const outs = await logging(after, () => apply(before, after));
      await finish(after);
      return { outs };
    },

    async delete(_id: string, outputs: object) {
      const last = command.withCurrentConnection(parse(outputs));
      noteKeyPrefix(last);
      const remove = async (): Promise<void> => {
        // Runs even if there is nothing to delete: failing here stops a destroy before Pulumi forgets the objects that
        // this resource depends on.
        if (!(await mayDeleteUnreachable(last, () => open(last)))) await methods.delete?.(await open(last), last);
      };
      await logging(last, remove);
    },
  };
}

/** A provider process serves one stack, which has one prefix. */
function noteKeyPrefix({ keyPrefix }: CommonInputs): void {
  if (keyPrefix !== undefined) useTerms(() => ({ ...PULUMI_TERMS, keyPrefix: `${keyPrefix}:` }));
}

export type CheckResult = { inputs: Record<string, unknown>; failures: { property: string; reason: string }[] };

/** Inputs that do not reach the state. */
const ONLY_FOR_CHECK = [
  "dryRun",
  "createsNoObjects",
  "coming",
  "recorded",
  "unprovenNamespaces",
  "ownServer",
  "ownCaKey",
  "former",
  "adopting",
  "hasDefaultUser",
];

/** The stored fields in today's format. */
export function readFields<I extends CommonInputs>(state: object): I {
  try {
    return upgrade(state) as I;
  } catch (error) {
    return failWithCode(error as Error);
  }
}

/** Rethrows the error in the form that Pulumi should print. Only a bug in this package keeps its stack trace. */
export function failWithCode(cause: Error): never {
  const isExpectedError =
    cause instanceof ConfigError || cause instanceof Refusal || codeOf(cause) !== "ETCD_UNEXPECTED";
  // Create a new error, because several resources can fail with the same one.
  throw Object.assign(new Error(failureText(cause), { cause }), {
    stack: isExpectedError ? "" : cause.stack,
  });
}

/** Whether this is the resource whose row shows the plan. */
function isRollout({ resourceUrn }: CommonInputs): boolean {
  return /Rollout::/.test(resourceUrn);
}

/**
 * Runs `find` and merges its result into the inputs. Each problem becomes a check failure, which the CLI prints next to
 * the resource. A failure names no property, because the CLI would print the property's whole value.
 *
 * If an input comes from a resource that this update creates, a preview cannot check anything, and says so.
 */
async function check(given: CommonInputs, unknown: string[], find: () => Promise<object>): Promise<CheckResult> {
  const { dryRun } = given;
  const inputs = Object.fromEntries(
    Object.entries(given).filter(([key]) => !ONLY_FOR_CHECK.includes(key)),
  ) as CommonInputs;
  if (unknown.length > 0) {
    if (dryRun && isRollout(inputs)) new EngineReport(inputs.resourceUrn).plan([notKnownYet(unknown)]);
    return { inputs, failures: [] };
  }
  try {
    return { inputs: { ...inputs, ...(await find()) }, failures: [] };
  } catch (error) {
    if (dryRun && error instanceof WrongGuess) return { inputs, failures: [] };
    return { inputs, failures: reasons(error).map((reason) => ({ property: "", reason })) };
  }
}

/** The essential inputs that are unknown. Nothing can be checked without them. */
function unknownInputs(inputs: CommonInputs): string[] {
  return ["connection", "spec", "place", "namespace"].filter((key) => isUnknown(inputs[key]));
}

function notKnownYet(unknown: string[]): string {
  const origin = unknown.includes("connection") ? "the Kubernetes cluster" : "a value of the config";
  return `${origin} comes from a resource that this update creates or changes: the steps for the etcd cluster are checked and planned during the update`;
}

function reasons(error: unknown): string[] {
  const text = failureText(error);
  return error instanceof Refusal || error instanceof ConfigError ? text.split("\n") : [text];
}

/** The value, or undefined if a preview does not know it. */
export function ifKnown<T>(value: T): T | undefined {
  return isUnknown(value) ? undefined : value;
}

/** The owner that claims the cluster. The first preview does not know the owner's ID, so it uses the previous owner. */
export function claimOf(
  olds: { owner?: string },
  { owner, adopt }: { owner: string; adopt?: string },
): { owner: string; previousOwner?: string; adopt?: string } {
  return { owner: ifKnown(owner) ?? olds.owner ?? "not known yet", previousOwner: olds.owner, adopt };
}

/** Inputs of a resource whose prerequisites (hosts, issuers, Secrets or CRDs) the program itself may create. */
export interface AwaitingInputs extends CommonInputs {
  spec: EtcdSpec;
  /** Only set in a preview whose `spec` contains assumed values: the same spec, with `NOT_KNOWN` in place of each one. */
  sketch?: EtcdSpec | undefined;
  /** Whether the program may create prerequisites: an argument is an Output, or the cluster has `dependsOn`. */
  awaits?: boolean;
  /** See `UpdateRequest`. `check` removes it from the inputs. */
  createsNoObjects?: boolean;
}
