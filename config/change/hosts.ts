import { isLoopback } from "../formats";
import { ownMemberName, withoutToken } from "../names";
import { type ConfigProblem, problem } from "../problems";
import { keyName } from "../terms";
import type { EtcdSpec, HostSpec } from "../types";
import { promotionFloor, promotionRisk } from "../versions";
import { isRestore } from "./kinds";
import type { FieldChange } from "./types";

/** How the list of hosts differs between two specs. */
export interface HostChanges {
  added: HostSpec[];
  removed: HostSpec[];
  /** With their new addresses. */
  moved: HostSpec[];
}

export function hostChanges(old: EtcdSpec | undefined, next: EtcdSpec): HostChanges {
  const [before, after] = old?.hosts && next.hosts ? [old.hosts.members, next.hosts.members] : [[], []];
  return {
    added: after.filter(({ name }) => !named(before, name)),
    removed: before.filter(({ name }) => !named(after, name)),
    moved: after.filter(({ name, address }) => (named(before, name)?.address ?? address) !== address),
  };
}

/** The machines that lose their member: removed hosts, and the old addresses of moved hosts. */
export function droppedHosts(old: EtcdSpec | undefined, next: EtcdSpec): HostSpec[] {
  return (old?.hosts?.members ?? []).filter(
    ({ name, address }) => named(next.hosts!.members, name)?.address !== address,
  );
}

function named(hosts: HostSpec[], name: string): HostSpec | undefined {
  return hosts.find((host) => host.name === name);
}

function namesOf(hosts: HostSpec[]): string {
  return hosts.map(({ name }) => name).join(", ");
}

/**
 * Whether a change is only a result of adding, removing or moving hosts. Certificates contain the names of all hosts.
 */
export function followsHosts(changes: HostChanges, { path }: FieldChange): boolean {
  const all: HostSpec[] = Object.values(changes).flat();
  if (all.length === 0) return false;
  if (/^(replicas|tls\.certificates\[\w+\]\.(dnsNames|ipAddresses))$/.test(path)) return true;
  return all.some(({ name }) => path.startsWith(`hosts.members[${name}]`));
}

/** One line for each kind of change. */
export function hostLines(old: EtcdSpec, { added, removed, moved }: HostChanges): string[] {
  const places = (hosts: HostSpec[]): string => hosts.map(({ name, address }) => `${name} (${address})`).join(", ");
  const before = (name: string): string => named(old.hosts!.members, name)!.address;
  return [
    ...(added.length > 0 ? [`hosts: add ${places(added)}`] : []),
    ...(removed.length > 0 ? [`hosts: remove ${places(removed)}`] : []),
    ...moved.map(({ name, address }) => `hosts[${name}].address: "${before(name)}" => "${address}"`),
  ];
}

/** Changes to the host list that are impossible, or that need a separate update. */
export function* hostListProblems(old: EtcdSpec, next: EtcdSpec): Iterable<ConfigProblem> {
  const changes = hostChanges(old, next);
  const { added, removed, moved } = changes;
  if (added.length + removed.length + moved.length === 0) return;
  const taken = [...added, ...moved].flatMap((host) => [...takenAddress(old, host)]);
  if (taken.length > 0) return yield* taken;
  for (const host of moved) yield* moveProblems(old, next, host);
  if (added.length > 0 && removed.length > 0 && !isRestore(old, next)) {
    const rule = `cannot remove ${namesOf(removed)} and add ${namesOf(added)} in one update`;
    const fix = `Make two updates. To move a member to another machine, keep its name and set ${keyName("rollout.replace")}`;
    yield problem("hosts", undefined, rule, fix);
  }
  yield* combinationProblems(old, next);
  if (added.length > 0) yield* unreachablePeers(old);
  const floor = promotionFloor(next.version);
  if (added.length > 0 && floor !== undefined) {
    const rule = `requires etcd ${floor} or later to add members, because ${promotionRisk(next.version)}`;
    yield problem("hosts", undefined, rule, `Set ${keyName("version")} to ${floor} or later first`);
  }
}

/** An adopted single member may listen for peers only on its own host. */
function* unreachablePeers({ hosts }: EtcdSpec): Iterable<ConfigProblem> {
  for (const { name, address, listenAddress } of hosts!.members.length === 1 ? hosts!.members : []) {
    if (!isLoopback(listenAddress) || isLoopback(address)) continue;
    const rule = "is a loopback address, at which new members could not reach this one";
    yield problem(`hosts[${name}].listenAddress`, listenAddress, rule, "Remove it in a separate update first");
  }
}

/** Detects a renamed host or two swapped hosts: the machine holds another member's data. */
function* takenAddress(old: EtcdSpec, { name, address }: HostSpec): Iterable<ConfigProblem> {
  const other = old.hosts!.members.find((host) => host.address === address);
  if (!other) return;
  const rule = `belongs to member ${other.name}, whose name cannot be changed on a running cluster`;
  yield problem(`hosts[${name}].address`, address, rule, `Set it back, so that ${other.name} has this address`);
}

function* moveProblems(old: EtcdSpec, next: EtcdSpec, { name, address }: HostSpec): Iterable<ConfigProblem> {
  const { replace, recover = "" } = next.rollout;
  if (replace !== old.rollout.replace && withoutToken(replace ?? "") === name) return;
  if (isRestore(old, next) && withoutToken(recover) !== name) return;
  const back = JSON.stringify(named(old.hosts!.members, name)!.address);
  const rule = "cannot be changed on its own while the cluster is running: the member is registered with its address";
  const other =
    replace !== undefined && withoutToken(replace) !== name ? ` (it names ${withoutToken(replace)} now)` : "";
  const fix = `Set it back to ${back}. To move the member to this machine, name ${name} in ${keyName("rollout.replace")}${other}, with a new value; move one member per update`;
  yield problem(`hosts[${name}].address`, address, rule, fix);
}

function* combinationProblems(old: EtcdSpec, next: EtcdSpec): Iterable<ConfigProblem> {
  const others = {
    tls: !old.tls !== !next.tls,
    version: old.version !== next.version,
    binary: old.hosts!.binary !== next.hosts!.binary,
  };
  const [other] = Object.entries(others).find(([, differs]) => differs) ?? [];
  if (other !== undefined) {
    const rule = "must be changed in a separate update, because it adds or removes members";
    yield problem("hosts", undefined, rule, `Change it in one update and ${keyName(other)} in another`);
  }
  const first = old.hosts!.members[0]!.name;
  const admits = old.tls?.peer ? "tls.peer.membersOnly" : old.tls?.client.allowedNames && "tls.client.allowedNames";
  if (admits && ownMemberName(old) !== ownMemberName(next)) {
    const known = ownMemberName(old) === first ? "this name" : `its address ${ownMemberName(old)}`;
    const rule = `must begin with ${first}: with ${keyName(admits)}, the members know each other by ${known}`;
    const off = old.tls?.peer ? "set that key to false" : 'set that key to "any"';
    yield problem("hosts", undefined, rule, `Keep ${first} first, or ${off} in a separate update beforehand`);
  }
}
