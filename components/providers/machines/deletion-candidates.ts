import { hostChanges, hostNames } from "../../../config";
import type { ExportedState, StateEntry } from "../../state/exported";
import { holdsNoData, looksLikeMachine, type Machine } from "../../state/machines";
import { hostsIn, type Identities, identitiesOf } from "./identities";
import type { GuardedInputs, GuardPorts } from "./inputs";

/** A resource that was replaced, and that Pulumi deletes at the end of the next successful update. */
export interface Pending {
  entry: StateEntry;
  /** Whether the hosts depend on it, directly or indirectly. */
  isLinked: boolean;
  /** The hosts that still use this machine in the config. */
  staying: string[];
  /** The hosts that used this machine at the last update, and use a different one in the config. */
  leaving: string[];
}

/** The resources underlying the members that a successful update may delete. */
export interface DeletionCandidates {
  /** Undefined if the state cannot be read. */
  stack: string | undefined;
  pending: Pending[];
  /** Machines from the last update that the hosts no longer use. Pulumi deletes any that left the program. */
  dropped: Machine[];
}

export async function findDeletionCandidates(
  olds: GuardedInputs,
  news: GuardedInputs,
  { state: read, resolve }: GuardPorts,
): Promise<DeletionCandidates> {
  const unused = (olds.machines ?? []).filter((machine) => !isAmong(machine, news.machines));
  const state = await read(news.owner);
  if (!state) return { stack: undefined, pending: [], dropped: unused };
  const deletable = state.entries.filter(isDeletable);
  const dependencies =
    state.entries.find(({ urn }) => withoutStack(urn) === withoutStack(olds.resourceUrn))?.dependencies ?? [];
  // Without a list of machines, any dependency may be one.
  const unlisted = olds.machines
    ? []
    : deletable.filter((entry) => dependencies.includes(entry.urn) && !isAmong(entry, news.machines));
  const waiting = deletable.filter((entry) => entry.delete);
  if (waiting.length + unused.length + unlisted.length === 0) return { stack: state.stack, pending: [], dropped: [] };
  const [before, after] = await Promise.all([identitiesOf(olds, resolve), identitiesOf(news, resolve)]);
  const linked = withDependencies(state, [...dependencies, ...(news.machines ?? []).map(({ urn }) => urn)]);
  const pending = waiting
    .map((entry) => ({
      entry,
      isLinked: linked.has(entry.urn),
      ...hostsOn(entry, state, { ...olds, identities: before }, { ...news, identities: after }),
    }))
    .filter(
      (each) => each.isLinked || each.staying.length + each.leaving.length > 0 || looksLikeMachine(each.entry.urn),
    );
  const previous = unlisted
    .map((entry) => ({ urn: entry.urn, id: entry.id, hosts: hostsIn(before, entry) }))
    .filter(({ hosts }) => hosts.length === 1);
  const exposed = deletable.filter((entry) => !entry.delete && !entry.protect);
  return { stack: state.stack, pending, dropped: [...unused, ...previous].filter((each) => isAmong(each, exposed)) };
}

/** The machines that Pulumi may delete once HostRollout is gone. */
export async function deletableMachines(last: GuardedInputs, { state: read }: GuardPorts): Promise<Instance[]> {
  const { machines = [], owner, resourceUrn } = last;
  const state = await read(owner);
  if (!state) return machines;
  const own = state.entries.filter(({ urn }) => withoutStack(urn) === withoutStack(resourceUrn));
  const linked = withDependencies(
    state,
    own.flatMap(({ dependencies = [] }) => dependencies),
  );
  const isMachine = (urn: string): boolean => looksLikeMachine(urn) || machines.some((each) => each.urn === urn);
  return state.entries.filter(
    (entry) => linked.has(entry.urn) && isMachine(entry.urn) && isDeletable(entry) && !entry.protect,
  );
}

type Identified = GuardedInputs & { identities: Identities };

function hostsOn(
  entry: StateEntry,
  { entries }: ExportedState,
  olds: Identified,
  news: Identified,
): Pick<Pending, "staying" | "leaving"> {
  const successor = entries.find((each) => each.urn === entry.urn && !each.delete);
  const isKept = (name: string): boolean => hostNames(news.spec).includes(name) && hostNames(olds.spec).includes(name);
  const listed = ({ machines = [] }: GuardedInputs): string[] =>
    machines.find(({ urn }) => urn === entry.urn)?.hosts ?? [];
  const arrived = hostsIn(news.identities, successor, entry);
  const moved = hostChanges(olds.spec, news.spec).moved.map(({ name }) => name);
  // The outputs may not show which of the two machines a member runs on, for example with a DNS name that only the
  // hosts can resolve.
  const setBack = listed(olds).filter((name) => ![...listed(news), ...arrived, ...moved].includes(name));
  const assumed = looksLikeMachine(entry.urn) ? listed(news).filter((name) => !arrived.includes(name)) : [];
  const staying = [...hostsIn(news.identities, entry, successor), ...setBack.filter(isKept)];
  const leaving = [...hostsIn(olds.identities, entry, successor), ...assumed];
  return { staying, leaving: leaving.filter((name) => isKept(name) && !staying.includes(name)) };
}

/** Renaming the stack or project changes the URNs in the state, but not the URNs in our inputs. */
function withoutStack(urn: string): string {
  return urn.split("::").slice(2).join("::");
}

function isDeletable({ urn, custom, external, retainOnDelete, pendingReplacement }: StateEntry): boolean {
  return custom === true && !external && !retainOnDelete && !pendingReplacement && !holdsNoData(urn);
}

type Instance = Pick<Machine, "urn" | "id">;

/** A preview does not know the ID of a new resource, and a component has none. */
function isAmong({ urn, id }: Instance, others: Instance[] = []): boolean {
  return others.some((each) => each.urn === urn && (each.id === undefined || each.id === id));
}

function withDependencies({ entries }: ExportedState, urns: string[]): Set<string> {
  const found = new Set(urns);
  // Iterating over a Set also visits entries that are added during the loop.
  for (const urn of found)
    for (const entry of entries.filter((each) => each.urn === urn))
      for (const dependency of entry.dependencies ?? []) found.add(dependency);
  return found;
}
