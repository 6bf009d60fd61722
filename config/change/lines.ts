import { applicationOf, certificateOf, certificateSource, ownCertificates } from "../source";
import { terms } from "../terms";
import type { EtcdSpec, LeafAlias, TlsSpec } from "../types";
import { configKey, diffSpecs } from "./diff";
import { followsHosts, hostChanges, hostLines } from "./hosts";
import type { FieldChange } from "./types";

/** Limits for a readable preview: characters of a value, and number of lines. */
const MAX_LENGTH = 60;
const MAX_LINES = 12;

/**
 * The differences between two specs, one line per field: `tls.issuerRef.name: "ca-a" => "ca-b"`. If TLS is added or
 * removed, or the certificate source changes, a single line summarizes all the resulting field changes.
 */
export function changeLines(old: EtcdSpec, next: EtcdSpec): string[] {
  const hosts = hostChanges(old, next);
  const fields = diffSpecs(old, next).filter((field) => !followsHosts(hosts, field));
  return [...hostLines(old, hosts), ...fieldLines(old, next, fields)];
}

function fieldLines(old: EtcdSpec, next: EtcdSpec, fields: FieldChange[]): string[] {
  const linesWithout = (path: RegExp) => lines(fields.filter((field) => !path.test(field.path)));
  if (!old.tls !== !next.tls) {
    return [`tls: ${summary(old.tls)} => ${summary(next.tls)}`, ...linesWithout(/^tls(\.|$)/)];
  }
  const applications = applicationLines(old, next);
  if (old.tls && next.tls && isOtherSource(old.tls, next.tls)) {
    const change = `tls: ${source(old.tls)} => ${source(next.tls)}`;
    return [change, ...applications, ...linesWithout(/^tls\.(ca|secrets|issuer|issuerRef|certificates|clients)\b/)];
  }
  const isKept = ({ path }: FieldChange): boolean => {
    const alias = /^tls\.clients\[(.*?)\]/.exec(path)?.[1] as LeafAlias | undefined;
    return alias === undefined || [old, next].every(({ tls }) => certificateOf(tls, alias));
  };
  return [...applications, ...lines(fields.filter((field) => isKept(field) && !followsIssuer(field, fields, next)))];
}

function isOtherSource(old: TlsSpec, next: TlsSpec): boolean {
  return certificateSource(old) !== certificateSource(next) || !old.issuer !== !next.issuer;
}

/** One line for the added and removed entries of `tls.clients`. */
function applicationLines(old: EtcdSpec, next: EtcdSpec): string[] {
  const [before, after] = [old, next].map(({ tls }) => (tls?.clients ?? []).map(({ alias }) => applicationOf(alias)!));
  const isSame = before!.length === after!.length && before!.every((name) => after!.includes(name));
  return isSame ? [] : [`tls.clients: ${change(before, after)}`];
}

function lines(fields: FieldChange[]): string[] {
  const all = fields
    .filter(({ path }) => !/^tls\.applications\[.*\]\.alias$/.test(path))
    .map(({ path, old, new: next }) => `${configKey(path)}: ${change(asWritten(path, old), asWritten(path, next))}`);
  const more = all.length - MAX_LINES;
  if (more <= 0) return all;
  return [...all.slice(0, MAX_LINES), `and ${more} more fields (${terms().wholeSpec})`];
}

function asWritten(path: string, value: unknown): unknown {
  return /^rollout\..*Seconds$/.test(path) && value !== undefined ? `${value}s` : value;
}

/** Whether a reference to an issuer changes only because `tls.issuer` or `tls.issuerRef` does. */
function followsIssuer({ path, old, new: next }: FieldChange, fields: FieldChange[], { tls }: EtcdSpec): boolean {
  if (tls?.issuer && path.startsWith("tls.issuerRef.")) return true;
  const field = /^tls\.(?:certificates|clients)\[.*\]\.issuerRef\.(\w+)$/.exec(path)?.[1];
  return fields.some((each) => each.path === `tls.issuerRef.${field}` && each.old === old && each.new === next);
}

function summary(tls: TlsSpec | undefined): string {
  if (!tls) return "absent";
  const aliases = ownCertificates(tls).map(({ alias }) => alias);
  const { auth, alsoPlaintext } = tls.client;
  const clients = alsoPlaintext
    ? "may use plaintext"
    : auth === "required"
      ? "need a certificate"
      : "need no certificate";
  return `${source(tls)}; certificates: ${aliases.join(", ")}; clients ${clients}`;
}

/** Where the certificates come from. */
export function source({ ca, secrets, issuer, issuerRef }: TlsSpec): string {
  if (ca) return `own CA ${ca.commonName}`;
  if (secrets) return `Secrets ${Object.values(secrets).join(", ")}`;
  return issuerRef ? `${issuer ? "own " : ""}${issuerRef.kind} ${issuerRef.name}` : "files on the hosts";
}

function change(old: unknown, next: unknown): string {
  if (isTexts(old) && isTexts(next)) {
    const added = next.filter((item) => !old.includes(item)).map((item) => `+ ${shortened(item)}`);
    const removed = old.filter((item) => !next.includes(item)).map((item) => `- ${shortened(item)}`);
    if (added.length + removed.length > 0) return [...added, ...removed].join(", ");
  }
  return `${shortened(old)} => ${shortened(next)}`;
}

function isTexts(value: unknown): value is string[] {
  return Array.isArray(value) && value.every((item) => typeof item === "string");
}

function shortened(value: unknown): string {
  if (value === undefined) return "absent";
  const text = JSON.stringify(value);
  return text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH)}...` : text;
}
