import { LEAF_DURATION } from "../rules";
import { certificateOf, isSameCa, ownCertificates, roleOf } from "../source";
import type { EtcdSpec, LeafAlias, LeafSpec, TlsSpec } from "../types";
import { isRotation } from "./kinds";
import { source } from "./lines";

/** What the config says about a certificate. For a user-supplied certificate, only the source is known. */
interface Facts {
  issuer?: string;
  names?: string[];
  key?: string;
  lifetime?: string;
}

/** Names shown for an added or removed certificate. Changed names are listed in full. */
const MAX_NAMES = 3;

/**
 * A before/after table of the changed certificates; empty if none change, and on hosts, where the spec lacks the
 * details.
 */
export function certificateLines(old: EtcdSpec, next: EtcdSpec): string[] {
  const rotates = old.tls !== undefined && isRotation(old, next);
  const aliases = new Set([next, old].flatMap(({ tls }) => ownCertificates(tls).map(({ alias }) => alias)));
  const isRevoked = (alias: LeafAlias): boolean =>
    certificateOf(old.tls, alias)?.generation !== certificateOf(next.tls, alias)?.generation;
  const changed = [...aliases]
    .map((alias) => ({ alias, before: factsOf(old.tls, alias), after: factsOf(next.tls, alias) }))
    .filter(
      ({ alias, before, after }) => rotates || isRevoked(alias) || JSON.stringify(before) !== JSON.stringify(after),
    );
  // With tls.ca, keys are separate resources that survive a reissue by the same CA.
  const [was, ca] = [old.tls?.ca, next.tls?.ca];
  const keepsKeys = was && ca && !rotates && isSameCa(was, ca);
  const getsNewKey = (alias: LeafAlias): boolean =>
    (!keepsKeys || isRevoked(alias)) && certificateOf(next.tls, alias)?.privateKey.rotationPolicy === "Always";
  const rows = (["issuer", "names", "key", "lifetime"] as const).flatMap((field) => {
    const cells = new Map<string, LeafAlias[]>();
    for (const { alias, before, after } of changed) {
      if (!before?.[field] && !after?.[field]) continue;
      const isNew = field === "key" && before && after?.key && getsNewKey(alias);
      const cell = isNew
        ? `${shown(before, field)} => a new ${shown(after, field)} key`
        : compared(before, after, field);
      cells.set(cell, [...(cells.get(cell) ?? []), alias]);
    }
    return [...cells].map(
      ([cell, owners]) =>
        `  ${field.padEnd(10)}${owners.length < changed.length ? `${owners.join(", ")}: ` : ""}${cell}`,
    );
  });
  if (rows.length === 0) return [];
  return [`Certificates: ${changed.map(({ alias }) => alias).join(", ")}`, ...rows];
}

/** The names that clients can no longer use to verify the server. */
export function lostServerNames(old: EtcdSpec, next: EtcdSpec): string[] {
  const [before, after] = [old, next].map(({ tls }) => factsOf(tls, "server")?.names);
  return before && after ? without(before, after).filter((name) => !name.startsWith("CN=")) : [];
}

function factsOf(tls: TlsSpec | undefined, alias: LeafAlias): Facts | undefined {
  const leaf: LeafSpec | undefined = certificateOf(tls, alias);
  if (!tls || !leaf) return undefined;
  const { issuerRef, commonName, privateKey, duration = LEAF_DURATION } = leaf;
  if (tls.secrets) return { issuer: `as in Secret ${tls.secrets[leaf.sameAs ?? roleOf(alias)]}` };
  if (!tls.ca && !issuerRef) return {};
  const days = Number(/^(\d+)h$/.exec(duration)?.[1]) / 24;
  return {
    issuer: issuerRef ? `${issuerRef.kind} ${issuerRef.name}` : `${source(tls)} (generation ${tls.ca!.generation})`,
    names: [
      commonName ? `CN=${commonName}` : [],
      leaf.dnsNames,
      leaf.ipAddresses,
      leaf.uris,
      leaf.emailAddresses,
    ].flat(),
    key: [privateKey.algorithm, privateKey.size].filter(Boolean).join(" "),
    lifetime: Number.isInteger(days) && days > 1 ? `${days} days` : duration,
  };
}

function compared(before: Facts | undefined, after: Facts | undefined, field: keyof Facts): string {
  if (field === "names" && before?.names && after?.names) {
    const added = without(after.names, before.names).map((name) => `+ ${name}`);
    const removed = without(before.names, after.names).map((name) => `- ${name}`);
    return [...added, ...removed].join(", ") || "unchanged";
  }
  const [old, next] = [shown(before, field), shown(after, field)];
  return old === next ? `${old}, ${field === "key" ? "the same type " : ""}as before` : `${old} => ${next}`;
}

function shown(facts: Facts | undefined, field: keyof Facts): string {
  const all = [facts ? (facts[field] ?? "as provided") : []].flat();
  const more = all.length - MAX_NAMES;
  return all.slice(0, MAX_NAMES).join(", ") + (more > 0 ? ` and ${more} more` : "") || "none";
}

function without(names: string[], others: string[]): string[] {
  return names.filter((name) => !others.includes(name));
}
