/* The remedies that a refusal offers for an application, as edits of `tls`. A remedy that is not listed fails the test. */

// biome-ignore lint/suspicious/noExplicitAny: a config as a user writes it
export type Tls = Record<string, any>;

export interface Situation {
  from: Tls;
  /** Undefined if TLS is removed. */
  to: Tls | undefined;
  /** The workload that the refusal names. */
  ref: string;
}

export interface Remedy {
  tls: Tls;
  /** Whether the application changes too, and reads its CAs from the trust bundle. */
  readsBundle?: boolean;
  /** Whether `auth.enabled` is left out. */
  withoutLogin?: boolean;
}

const entryIn = (list: Tls[] = [], key: string, value: string, fields: Tls): Tls[] => [
  ...list.filter((each) => each[key] !== value),
  { ...list.find((each) => each[key] === value), [key]: value, ...fields },
];

const REMEDIES: [RegExp, (situation: Situation, ...found: string[]) => Remedy][] = [
  [/set `\S*tls\.pauseCAChange(?:: true`| to true)/, ({ to }) => ({ tls: { ...to, pauseCAChange: true } })],
  [/before you remove `\S*tls\.pauseCAChange/, ({ to }) => ({ tls: { ...to, pauseCAChange: true } })],
  [/let them read their CAs from ConfigMap/, ({ to }) => ({ tls: to!, readsBundle: true })],
  [
    /add `restart: (\[.*?\])` to (?:\S*tls\.clients\[([\w-]+)\]|an entry)/,
    ({ to, ref }, list, name = ref.split("/")[1]!) => ({
      tls: { ...to, clients: entryIn(to!.clients, "name", name, { restart: JSON.parse(list) }) },
    }),
  ],
  [
    /give \S*tls\.clients\[.* `restart` or `reloads: true`/,
    ({ to, ref }) => ({
      tls: { ...to, clients: entryIn(to!.clients, "name", ref.split("/")[1]!, { restart: [ref] }) },
    }),
  ],
  [/leave `\S*auth\.enabled` out/, ({ to }) => ({ tls: to!, withoutLogin: true })],
  [/first give them certificates of/, ({ from, to }) => ({ tls: { ...to, client: from.client } })],
  [
    /set `\S*tls\.(clients|certificates)\[([\w-]+)\]\.secretName: ([\w-]+)`/,
    ({ to }, list, entry, secretName) => ({
      tls: { ...to, [list]: entryIn(to![list], list === "clients" ? "name" : "alias", entry, { secretName }) },
    }),
  ],
  [
    /keep `\S*tls\.clients\[([\w-]+)\]`/,
    ({ from, to }, name) => {
      const kept = from.clients.find((each) => each.name === name);
      return { tls: { ...to, clients: entryIn(to!.clients, "name", name, kept) } };
    },
  ],
  [
    /keep \S*tls, with `\S*tls\.client\.alsoPlaintext: true`/,
    ({ from }) => ({ tls: { ...from, client: { ...from.client, alsoPlaintext: true } } }),
  ],
];

/** Follows one of the alternatives that the line offers. Undefined if it offers none. */
export function follow(line: string, situation: Situation, choice: number): Remedy | undefined {
  const [, advice] = line.split(/To prevent this, |\. To accept/);
  if (advice === undefined) return undefined;
  const alternatives = advice.split(", or ");
  const chosen = alternatives[choice % alternatives.length]!;
  for (const [pattern, edit] of REMEDIES) {
    const [whole, ...found] = pattern.exec(chosen) ?? [];
    if (whole) return edit(situation, ...found);
  }
  throw new Error(`no test follows this remedy: ${chosen}`);
}
