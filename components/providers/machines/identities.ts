import { isIP } from "node:net";
import type { StateEntry } from "../../state/exported";
import type { GuardPorts, Hosts } from "./inputs";

/** For each host, the values that identify it in a machine resource's outputs: its addresses and its host key. */
export type Identities = Map<string, string[]>;

const EVERYWHERE = ["0.0.0.0", "::"];

export async function identitiesOf({ spec, access }: Hosts, resolve: GuardPorts["resolve"]): Promise<Identities> {
  const found = spec.hosts!.members.map(async ({ name, address, listenAddress }): Promise<[string, string[]]> => {
    const ssh = access.hosts.find((each) => each.name === name);
    const places = [...new Set([address, listenAddress, ssh?.host ?? address])];
    const resolved = await Promise.all(places.filter((each) => !isIP(each)).map(resolve));
    const all = [...places, ...resolved.flat(), ssh?.hostKey?.trim() ?? []].flat();
    return [name, all.filter((each) => !EVERYWHERE.includes(each))];
  });
  const all = await Promise.all(found);
  // Hosts may share a forwarded SSH address, or a host key from their image.
  const isOwn = (value: string): boolean => all.filter(([, values]) => values.includes(value)).length === 1;
  return new Map(all.map(([name, values]) => [name, values.filter(isOwn)]));
}

/** The hosts that the entry's outputs identify, ignoring values that `other` also has. */
export function hostsIn(identities: Identities, entry: StateEntry | undefined, other?: StateEntry): string[] {
  const [own, shared] = [textsIn(entry?.outputs), textsIn(other?.outputs)];
  return [...identities]
    .filter(([, values]) => values.some((value) => own.includes(value) && !shared.includes(value)))
    .map(([name]) => name);
}

function textsIn(value: unknown): string[] {
  // Strip the prefix length from an address in CIDR notation.
  if (typeof value === "string") return [value.trim().replace(/^([\da-f.:]+)\/\d+$/, "$1")];
  return typeof value === "object" && value !== null ? Object.values(value).flatMap(textsIn) : [];
}
