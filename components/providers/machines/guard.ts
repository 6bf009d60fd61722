import { type CodedProblem, hostNames } from "../../../config";
import { failureText, Refusal } from "../../../engine/driver";
import { ANY_FAILURE, tolerate } from "../../../engine/ports";
import { appliesNothing } from "../../state/cli-command";
import { markerOf } from "../../state/machines";
import { toWire } from "../../state/wire";
import { dependsOnArgument } from "../../upgrade/unrecorded";
import { type CheckResult, failWithCode, isUnknown, type provider, readFields } from "../base";
import { logged } from "../engine-log";
import { EngineReport } from "../report";
import { deletableMachines, findDeletionCandidates } from "./deletion-candidates";
import type { GuardedInputs, GuardPorts } from "./inputs";
import {
  deletionWarning,
  droppedProblems,
  droppedWarning,
  emptyProblems,
  type PendingDeletions,
  pendingProblems,
} from "./pending";
import { DeletionVeto } from "./veto";
import { replacementWarning } from "./warning";

type Provider = ReturnType<typeof provider>;

const parse = readFields<GuardedInputs>;

/** Wraps HostRollout's provider to keep Pulumi from deleting machines that the cluster needs. See docs/adr/0035. */
export function guardingMachines(inner: Provider, guardPorts: GuardPorts): Provider {
  const veto = new DeletionVeto(guardPorts);
  const checked = new Set<string>();
  return {
    ...inner,

    // A failed check ends the update before Pulumi deletes anything, even with `--continue-on-error`.
    async check(before, after) {
      const [olds, news] = [parse(before), parse(after)];
      checked.add(news.resourceUrn);
      const check = (): Promise<CheckResult> => inner.check(before, after);
      if (!olds.spec?.hosts) return check();
      const warning = news.dryRun && replacementWarning(olds, news);
      if (warning) new EngineReport(news.resourceUrn).warn(warning);
      if (isUnknown([news.spec, news.access, news.owner])) return check();
      const deletions = { olds, news, ...(await findDeletionCandidates(olds, news, guardPorts)) };
      const failures = failuresOf(await predictedProblems(deletions, guardPorts));
      const result =
        failures.length > 0 ? { inputs: { ...after }, failures } : await judge(await check(), deletions, guardPorts);
      // Flush the log: the CLI ends this process after a preview's last check.
      await logged();
      return result;
    },

    // A `diff` without a prior `check` means that Pulumi is asking what a deletion would replace. With
    // `destroy --target`, the deletion is intended.
    async diff(id, before, after) {
      const [last, stored] = [parse(before), parse(after)];
      if (checked.has(stored.resourceUrn) || !last.spec?.hosts) return inner.diff(id, before, after);
      const machines = stored.machines?.filter((_, index) => isUnknown(stored[markerOf(index, last.spec.replicas)]));
      const isAsked = Boolean(machines?.length) || dependsOnArgument(stored);
      const refusal = isAsked && !appliesNothing() && (await veto.refusal(last, machines ?? []));
      return refusal ? failWithCode(refusal) : inner.diff(id, before, after);
    },

    async delete(id, outputs) {
      const machines = await deletableMachines(parse(outputs), guardPorts);
      return inner.delete(id, { ...outputs, ...toWire({ deletable: machines.map(({ urn }) => urn) }) });
    },
  };
}

/** Problems to report instead of running the other checks, whose advice would lead to the deletion. */
async function predictedProblems(deletions: PendingDeletions, guardPorts: GuardPorts): Promise<CodedProblem[]> {
  const problems = pendingProblems(deletions);
  if (problems.length > 0 || !deletions.pending.some(({ isLinked }) => isLinked)) return problems;
  return emptyProblems(deletions, (await emptyHosts(deletions, guardPorts)) ?? [], false);
}

/** Adds the guard's findings to the result of the other checks, which have already waited for new hosts to start. */
async function judge(result: CheckResult, deletions: PendingDeletions, guardPorts: GuardPorts): Promise<CheckResult> {
  const { olds, news, pending, dropped } = deletions;
  if (result.failures.length > 0) {
    const first = deletionWarning(deletions);
    return { ...result, failures: [...failuresOf(first ? [first] : []), ...result.failures] };
  }
  if (pending.length + dropped.length === 0) return result;
  const discards = parse(result.inputs).discarded !== olds.discarded;
  // If a host does not respond yet, a preview leaves the decision to the update.
  const empty = (await emptyHosts(deletions, guardPorts)) ?? (news.dryRun ? [] : hostNames(news.spec));
  const lost = emptyProblems(deletions, empty, discards);
  // A member that has no data, and may start without it, does not need its previous machine.
  const needed = dropped.filter(({ hosts }) => !hosts.every((host) => empty.includes(host)));
  const failures = failuresOf(lost.length > 0 ? lost : droppedProblems({ ...deletions, dropped: needed }));
  const warning = failures.length === 0 && droppedWarning(deletions);
  if (warning) new EngineReport(news.resourceUrn).warn(warning);
  return { ...result, failures };
}

/** The hosts that have no data; undefined if any host does not respond. */
async function emptyHosts({ news }: PendingDeletions, guardPorts: GuardPorts): Promise<string[] | undefined> {
  const ports = guardPorts.open(news.spec, news.access);
  const facts = await ports.hosts
    .survey()
    .catch(tolerate(...ANY_FAILURE))
    .finally(ports.close);
  return facts && hostNames(news.spec).filter((name) => !facts.some((host) => host.name === name && host.hasData));
}

function failuresOf(problems: CodedProblem[]): CheckResult["failures"] {
  return problems.map((problem) => ({ property: "", reason: failureText(new Refusal([problem])) }));
}
