import { createHash } from "node:crypto";
import { comparableJson, type EtcdSpec, same } from "../../config";
import type { Cluster } from "../cluster";
import { changeLedger, readLedger } from "../requests";

/*
 * An entry of `acceptChanges` lets one update cut a client off. The ledger remembers the entry afterwards, so that it
 * accepts nothing if it is left in the config, or if a revert brings it back.
 */

/** The name of all clients of a cluster that is being adopted. */
export const ALL_CLIENTS = "clients";

export interface Change {
  cluster: Cluster;
  previous: EtcdSpec | undefined;
  /** On hosts, the key is not part of the spec. */
  request: { spec: EtcdSpec; acceptChanges?: string[] | undefined };
}

export interface Acceptance {
  has(client: string): boolean;
  /** Whether the config names the client, but only in entries that an earlier update has used. */
  isUsedUp(client: string): boolean;
  /** The entries that count, but name none of these clients. */
  besides(clients: string[]): string[];
  /** The entry that would accept the loss of this client. */
  entryFor(client: string): string;
}

export async function readAcceptance(change: Change): Promise<Acceptance> {
  const { accepted = {} } = await readLedger(change.cluster, undefined);
  const id = idOf(change);
  // A driver stores its state after the ledger is written, so a resumed update may find its own record.
  const isValid = (entry: string): boolean => !Object.hasOwn(accepted, entry) || (id !== "" && accepted[entry] === id);
  const entriesFor = (client: string): string[] =>
    entriesOf(change).filter((entry) => `${entry}/`.startsWith(`${client}/`));
  const has = (client: string): boolean => entriesFor(client).some(isValid);
  return {
    has,
    isUsedUp: (client) => !has(client) && entriesFor(client).length > 0,
    besides: (clients) =>
      entriesOf(change).filter((entry) => isValid(entry) && !clients.flatMap(entriesFor).includes(entry)),
    entryFor(client) {
      let entry = client;
      for (let token = 2; !isValid(entry); token++) entry = `${client}/${token}`;
      return entry;
    },
  };
}

/** Call this when the members have reached the spec. */
export async function useUpAcceptance(change: Change): Promise<void> {
  const entries = entriesOf(change);
  if (entries.length === 0) return;
  const used = Object.fromEntries(entries.map((entry) => [entry, idOf(change)]));
  await changeLedger(change.cluster, (ledger) => ({ ...ledger, accepted: { ...used, ...ledger.accepted } }));
}

/** The other entries name differences in an adoption. */
function entriesOf({ request }: Change): string[] {
  const all = request.acceptChanges ?? request.spec.acceptChanges ?? [];
  return all.filter((entry) => entry === ALL_CLIENTS || entry.includes("/"));
}

/** Empty if the config has not changed, because the same change could then come again. */
function idOf({ previous, request: { spec } }: Change): string {
  if (same(previous, spec)) return "";
  const text = JSON.stringify(comparableJson([previous, spec]), sorted);
  return createHash("sha256").update(text).digest("hex").slice(0, 12);
}

/** Pulumi does not keep the order of keys. */
function sorted(_key: string, value: unknown): unknown {
  const isMap = typeof value === "object" && value !== null && !Array.isArray(value);
  return isMap ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value;
}
