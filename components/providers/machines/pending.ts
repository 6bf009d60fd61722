import {
  type CodedProblem,
  codedProblem,
  type HostSpec,
  hostChanges,
  hostNames,
  isRestore,
  keyName,
  withoutToken,
} from "../../../config";
import { quote } from "../../../manifests";
import { type Machine, partsOf } from "../../state/machines";
import type { DeletionCandidates, Pending } from "./deletion-candidates";
import { canSpareOne, type GuardedInputs } from "./inputs";

const WAY_OUT = "docs/hosts-recovery.md (Machines that are pending deletion)";

/** An update of a running cluster, and what Pulumi may delete after it. */
export interface PendingDeletions extends DeletionCandidates {
  olds: GuardedInputs;
  news: GuardedInputs;
}

/** Refuses an update after which Pulumi would delete a machine on which a member still runs. Contacts no host. */
export function pendingProblems(deletions: PendingDeletions): CodedProblem[] {
  const isMoved = (name: string): boolean => name === replacedMember(deletions);
  const needed = deletions.pending.filter(({ staying, leaving }) => staying.length > 0 || !leaving.every(isMoved));
  if (needed.length === 0) return [];
  const hosts = deletions.pending.flatMap(({ staying, leaving }) => [...staying, ...leaving]);
  return [pendingProblem(deletions, hosts, needed)];
}

/**
 * Refuses an update that would succeed although some hosts have no data and their previous machines may still have it.
 * `discards`: whether this update consumes the `discardData` value.
 */
export function emptyProblems(deletions: PendingDeletions, empty: string[], discards: boolean): CodedProblem[] {
  const { olds, news, pending, dropped } = deletions;
  const members = empty.filter((name) => hostNames(olds.spec).includes(name));
  const lost = members.filter((name) => name !== replacedMember(deletions));
  if (lost.length === 0) return [];
  const linked = pending.filter(({ isLinked }) => isLinked);
  if (linked.length > 0) return [pendingProblem(deletions, members, linked)];
  const isGone = (name: string): boolean => news.access.hosts.some((host) => host.name === name && host.gone);
  const acceptsDataLoss = discards || isRestore(olds.spec, news.spec) || lost.every(isGone);
  if (acceptsDataLoss || pending.length + dropped.length === 0) return [];
  const rule = `there is no data on ${lost.join(", ")}, and after this update Pulumi may delete resources that have it: ${listed([...pending.map(({ entry }) => entry), ...dropped])}`;
  const fix = `Give these hosts their previous machines again, and move one member per update. If a member has lost its data, name it in ${keyName("rollout.replace")}`;
  return [codedProblem("ETCD_MACHINE_AT_RISK", "hosts", undefined, rule, fix)];
}

/** A warning that must come before any other advice, because a successful update would trigger the deletions. */
export function deletionWarning({ stack, pending, dropped, olds, news }: PendingDeletions): CodedProblem | undefined {
  const problem = (rule: string, fix: string): CodedProblem =>
    codedProblem("ETCD_MACHINE_AT_RISK", "hosts", undefined, rule, fix);
  if (pending.length > 0)
    return problem(
      `the next successful update deletes resources that Pulumi has replaced: ${listed(pending.map(({ entry }) => entry))}`,
      `If one is a machine with a member's data, keep it before you follow any other advice: ${retainCommand(stack!)}`,
    );
  if (stack === undefined && (olds.awaits || news.awaits))
    return problem(
      "`pulumi stack export` failed, so it is not known whether machines are pending deletion. The next successful update would delete them, with their data",
      "If Pulumi has replaced a machine, keep the previous one before you follow any other advice",
    );
  if (dropped.length === 0) return undefined;
  return problem(
    `the hosts no longer use ${listed(dropped)}. The next successful update deletes those that have left the program, with their data`,
    "Keep them in the program, with the protect option, before you follow any other advice",
  );
}

/**
 * Refuses an update after which nothing keeps Pulumi from deleting the machine of a member that stays. A check cannot
 * know whether the program still declares that machine.
 */
export function droppedProblems(deletions: PendingDeletions): CodedProblem[] {
  const used = stillUsed(deletions);
  if (used.length === 0 || deletions.stack === undefined) return [];
  const rule = `no longer depends on ${listed(used)}, but no member moves. If a machine has left the program or has a new name, this update would delete it with its member's data`;
  const urns = used.map(({ urn }) => quote(urn)).join(" ");
  const fix = `Keep these resources in the program with the option protect: true, and with aliases if you have renamed them. Then run \`pulumi state protect --yes --stack ${deletions.stack} ${urns}\`, and the update again`;
  return [codedProblem("ETCD_MACHINE_AT_RISK", "hosts", undefined, rule, fix)];
}

/** Without the state, a refusal could not see that its advice was followed. */
export function droppedWarning(deletions: PendingDeletions): string | undefined {
  const used = stillUsed(deletions);
  if (used.length === 0) return undefined;
  return `${keyName("hosts")}: no longer depends on ${listed(used)}. If a machine has left the program or is pending deletion, this update deletes it with its member's data. See ${WAY_OUT}`;
}

function stillUsed(deletions: PendingDeletions): Machine[] {
  const { olds, news, dropped } = deletions;
  const moved = [...hostChanges(olds.spec, news.spec).moved.map(({ name }) => name), replacedMember(deletions)];
  const stays = (name: string): boolean =>
    !moved.includes(name) && news.access.hosts.some((host) => host.name === name && !host.gone);
  return dropped.filter(({ hosts }) => hosts.some(stays));
}

/** The member that this update moves off its machine. A cluster's only member cannot be replaced. */
function replacedMember({ olds, news }: PendingDeletions): string | undefined {
  const { replace } = news.spec.rollout;
  const isNew = replace !== undefined && replace !== olds.spec.rollout.replace;
  return isNew && news.spec.replicas > 1 ? withoutToken(replace) : undefined;
}

function pendingProblem(
  { olds, news, stack, pending: all }: PendingDeletions,
  hosts: string[],
  pending: Pending[],
): CodedProblem {
  const members = olds.spec.hosts!.members.filter(({ name }) => hosts.includes(name));
  const names = [...new Set(hosts)].sort();
  const rule = `Pulumi has replaced ${listed(pending.map(({ entry }) => entry))}, and would delete the previous machines at the end of this update, with the data of ${names.join(", ")}. Neither a revert nor the protect and retainOnDelete options prevent that now`;
  const places = members.map((host) => previousPlace(host, olds, news)).join(", ");
  const canMove = names.length === 1 && canSpareOne(olds.spec) && all.every(({ staying }) => staying.length === 0);
  const next = canSpareOne(olds.spec) ? "move one member per update" : "add hosts until there are three";
  const fix = canMove
    ? `Name ${names[0]} in ${keyName("rollout.replace")}, with a new value: the update then moves the member first`
    : `First keep the previous machines: ${retainCommand(stack!)}. Then give the hosts these machines again (${places}; point a DNS name or a floating IP back to its machine), and ${next}`;
  return codedProblem("ETCD_MACHINE_AT_RISK", "hosts", undefined, rule, fix);
}

function previousPlace({ name, address }: HostSpec, ...updates: GuardedInputs[]): string {
  const [before, after] = updates.map(({ access }) => access.hosts.find((host) => host.name === name)?.hostKey);
  return `${name}: ${address}${before === undefined || before === after ? "" : ` with ssh.hostKey "${before.trim()}"`}`;
}

/** Pulumi has no command that changes a resource which is pending deletion. */
function retainCommand(stack: string): string {
  const edit = "(.deployment.resources[] | select(.delete)).retainOnDelete = true";
  return `\`pulumi stack export --stack ${stack} | jq '${edit}' | pulumi stack import --stack ${stack}\``;
}

function listed(resources: Pick<Machine, "urn" | "id">[]): string {
  return resources.map(({ urn, id }) => partsOf(urn).name + (id ? ` (ID ${id})` : "")).join(", ");
}
