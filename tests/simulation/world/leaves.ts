import { grantedHours, type Habits } from "./habits";
import { Authority, type IssueOptions, type Leaf, type Names } from "./pki";
import { certificatesOfCa } from "./same-key";
import { isInTime, nextTurn } from "./validity";

/** What decides how a leaf looks, whoever issues it. */
export interface LeafWish extends Names {
  commonName?: string;
  duration?: string | undefined;
  privateKey?: { encoding?: "PKCS1" | "PKCS8" };
}

const YEAR_MS = 365 * 24 * 3_600_000;

/** Made once for all simulated worlds: thousands of worlds ask for the same certificates. */
const AUTHORITIES = new Map<string, Authority>();
const LEAVES = new Map<string, Leaf>();
const CA_OF_LEAF = new Map<string, string>();
const SERVER_ONLY = new Set<string>();
const MISNAMED = new Set<string>();

/** The CAs below others that sign for issuers with the habit of giving a chain. */
const BELOW = new Map<string, Authority>();

/** A CA of that common name; another `which` is another key under the same name. `from`: it holds for a year. */
export function authority(name: string, which = 0, from?: number): Authority {
  const key = `${name} ${which} ${from}`;
  const year = from !== undefined && { notBefore: new Date(from), notAfter: new Date(from + YEAR_MS) };
  const known = AUTHORITIES.get(key) ?? Authority.root(name, { ...year });
  AUTHORITIES.set(key, known);
  return known;
}

/** Issues a leaf; the same for the same serial, so that worlds stay comparable and quick. */
export function issue(from: Authority, spec: LeafWish, serial: number, at: number, habits: Habits = {}): Leaf {
  const key = JSON.stringify([from.name, from.certificate, spec, serial, at, habits]);
  const known = LEAVES.get(key) ?? newLeaf(from, spec, optionsOf(spec, serial, at, habits), habits);
  LEAVES.set(key, known);
  CA_OF_LEAF.set(known.certificate, from.certificate);
  if (habits.usages?.includes("clientAuth") === false) SERVER_ONLY.add(known.certificate);
  if (spec.dnsNames?.some((name) => habits.omits && name.includes(habits.omits))) MISNAMED.add(known.certificate);
  return known;
}

function newLeaf(
  from: Authority,
  { commonName = "leaf" }: LeafWish,
  options: IssueOptions,
  { gives, signsWith }: Habits,
): Leaf {
  if (signsWith) return withChain(signsWith, commonName, options);
  if (gives !== "a chain") return from.issue(commonName, options);
  const below = BELOW.get(from.certificate) ?? from.intermediate(`${from.name}-below`);
  BELOW.set(from.certificate, below);
  return withChain(below, commonName, options);
}

function withChain(below: Authority, commonName: string, options: IssueOptions): Leaf {
  const leaf = below.issue(commonName, options);
  return { ...leaf, certificate: leaf.certificate + below.certificate };
}

function optionsOf(spec: LeafWish, serial: number, at: number, habits: Habits): IssueOptions {
  const hours = grantedHours(Number(/^(\d+)h/.exec(spec.duration ?? "2160h")?.[1]), habits);
  const encoding = spec.privateKey?.encoding ?? "PKCS1";
  const notBefore = new Date(at - (habits.datesBackHours ?? 0) * 3_600_000);
  const { omits, usages } = habits;
  const names = omits ? { ...spec, dnsNames: spec.dnsNames?.filter((name) => !name.includes(omits)) } : spec;
  return { names, usages, serial, encoding, notBefore, notAfter: new Date(at + hours * 3_600_000) };
}

/** The engine makes a temporary CA, which is none of the simulated world's. */
export function noteCa(leaf: string, ca: string): void {
  if (!CA_OF_LEAF.has(leaf)) CA_OF_LEAF.set(leaf, ca);
}

/** Whether a bundle holds the CA that a leaf comes from. */
export function trusts(bundle: string, leaf: string | undefined): boolean {
  return casOfLeaf(leaf).some((ca) => bundle.includes(ca.trim()));
}

/** Every certificate of the CA that a leaf comes from. */
export function casOfLeaf(leaf: string | undefined): string[] {
  const ca = leaf === undefined ? undefined : CA_OF_LEAF.get(leaf);
  return ca === undefined ? [] : certificatesOfCa(ca);
}

/** Whether a leaf and the CA that it comes from hold now. */
export function holdsNow(leaf: string | undefined, now: number): boolean {
  return leaf !== undefined && isInTime(leaf, now) && casOfLeaf(leaf).some((ca) => isInTime(ca, now));
}

/** Whether a handshake that is made now goes through, as Go decides it. */
export function accepts(bundle: string, leaf: string | undefined, now: number): boolean {
  const trusted = casOfLeaf(leaf).filter((ca) => bundle.includes(ca.trim()));
  return leaf !== undefined && !MISNAMED.has(leaf) && isInTime(leaf, now) && trusted.some((ca) => isInTime(ca, now));
}

/** Like `accepts`, for the side that dials. */
export function acceptsClient(bundle: string, leaf: string | undefined, now: number): boolean {
  return accepts(bundle, leaf, now) && !SERVER_ONLY.has(leaf!);
}

/** When the answer of `accepts` may next become another one. */
export function nextTurnOf(leaf: string | undefined, now: number): number {
  const cas = casOfLeaf(leaf);
  return leaf && cas.length > 0
    ? Math.min(...[leaf, ...cas].map((each) => nextTurn(each, now)))
    : Number.POSITIVE_INFINITY;
}
