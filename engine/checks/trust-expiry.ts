import { keyName, type LeafAlias, leafPath } from "../../config";

/** The CA that will sign the next certificate. Times are milliseconds since 1970. */
export interface CaTerm {
  /** Its issuer, such as `Issuer data/internal-ca`. */
  label: string;
  /** Whether the members trust the CA now. `undefined`: the CA is not known until it signs. */
  trusted?: boolean;
  /**
   * If the CA was renewed with the same key: the time from which an update replaces its old certificate in the trust
   * bundle. Until then, members trust the old certificate. Absent if the CA was not renewed, or if members already
   * trust the new certificate.
   */
  exchangedFrom?: number;
  /** When cert-manager renews the CA, and whether with a new key; absent if no such renewal is known. */
  renewal?: { at: number; rekeys: boolean };
  /** Present if, within a year, cert-manager gives a new key to this CA or to the one above it that members trust. */
  rekeying?: Rekeying;
}

/** The cert-manager Certificate of a CA that gets a new key, and when. */
export interface Rekeying {
  at: number;
  namespace: string;
  name: string;
  /** Whether the account may not read it. */
  isAssumed?: boolean;
  /** Whether some Pulumi program has written it. */
  isOfPulumi?: boolean;
}

/**
 * A certificate that members or clients present, and what happens to it without an update. Times are milliseconds since
 * 1970.
 */
export interface LeafTerm {
  alias: LeafAlias;
  begins?: number;
  ends: number;
  /** Present if somebody else must renew it: the key or argument that names it, its description, and how to renew it. */
  supplied?: { path: string; what: string; fix: string };
  /** Whether updates renew its CA, as they do for `tls.ca`. */
  hasOwnCa?: true;
  /** For a supplied certificate: whether it has never been renewed. */
  isFirst?: boolean;
  /** When the first CA certificate in its chain expires; absent if it does not chain to a CA in the trust bundle. */
  caEnds?: number;
  /** That CA certificate, if it comes with the chain and is not in the trust bundle. `fix`: how to replace it. */
  intermediate?: { subject: string; fix: string };
  /** cert-manager's next renewal, and the time between renewals; absent if only an update renews the certificate. */
  renewal?: { at: number; everyMs: number; by: CaTerm };
  /** Present if this is the copy that an application has loaded into memory. */
  loaded?: Loaded;
  /** Whether it is the old CA's server certificate, kept during a paused CA rotation. */
  isHeld?: boolean;
}

interface Loaded {
  by: string;
  /** The time from which a restart loads a newer certificate; undefined if it would already. */
  from: number | undefined;
  /** Why no update can restart it. */
  stuck?: string;
  /** Whether it has neither `restart` nor `reloads`. */
  isUndeclared?: true;
  /** See `UndeclaredUntil`. */
  isOutdated?: boolean;
  isRestartable?: boolean;
  isElsewhere?: true;
  /** `declare`: what to do where the config has no `reloads`. */
  former?: { ends: number; confirm: string; declare?: string };
}

/** The event that ends the trust between running members if no update runs. */
export interface TrustExpiry {
  at: number;
  alias: LeafAlias;
  cause: "ends" | "caEnds" | "untrusted" | "unseen" | "rekeyed";
  /** If the CA is renewed: the earliest time at which an update can prevent the event. */
  from?: number;
}

/**
 * The earliest event that breaks the trust between members and clients if no update runs: a certificate or its CA
 * expires, or cert-manager renews a certificate with a CA that members do not trust. `undefined` if there is no such
 * event.
 */
export function holdsUntil(leaves: LeafTerm[]): TrustExpiry | undefined {
  return leaves.flatMap(expiriesOf).sort((a, b) => a.at - b.at)[0];
}

function expiriesOf({ alias, ends, caEnds, intermediate, renewal, loaded }: LeafTerm): TrustExpiry[] {
  if (loaded) return [{ at: ends, alias, cause: "ends", from: loaded.from }];
  const exchange = intermediate ? undefined : renewal?.by.exchangedFrom;
  const ended: TrustExpiry = {
    at: caEnds ?? 0,
    alias,
    cause: "caEnds",
    ...(exchange !== undefined && { from: exchange }),
  };
  const own = caEnds === undefined ? [] : [ended];
  if (!renewal) return [...own, { at: ends, alias, cause: "ends" }];
  const { at, everyMs, by } = renewal;
  if (by.trusted === undefined) return [...own, { at, alias, cause: "unseen" }];
  if (!by.trusted) return [...own, { at, alias, cause: "untrusted" }];
  if (!by.renewal?.rekeys) return own;
  const from = by.renewal.at;
  const renewalsBefore = Math.max(0, Math.ceil((from - at) / everyMs));
  return [...own, { at: at + renewalsBefore * everyMs, alias, cause: "rekeyed", from }];
}

const DAY_MS = 86_400_000;

/** Updates fail from this long before an expiry that they cannot prevent. */
export const WARN_MS = 14 * DAY_MS;

/** Advice for a later time would be printed for years, and nobody would read it. */
const FAR_MS = 180 * DAY_MS;

/**
 * The note for a preview. It is never a warning: either a scheduled update prevents the event, or `nearOutages` fails
 * that update in time. `needsMore`: an update alone does not help.
 */
export function trustExpiryNote(leaves: LeafTerm[], now: number): { text: string; needsMore?: boolean } | undefined {
  const horizon = holdsUntil(leaves);
  const leaf = leaves.find((each) => expiriesOf(each).some(({ at }) => at === horizon?.at));
  if (!horizon || !leaf) return undefined;
  const { at, from = 0 } = horizon;
  const holds = `the members' certificates stay trusted ${horizon.cause === "unseen" ? "at least " : ""}until ${moment(at)} without an update`;
  if (Math.min(at, horizon.from ?? at) - now > FAR_MS) return { text: holds };
  if (leaf.loaded?.isUndeclared) return { text: undeclaredText(leaf, leaf.loaded, now), needsMore: true };
  if (horizon.cause === "caEnds" && leaf.intermediate) {
    const { subject, fix } = leaf.intermediate;
    const text = `${holds}: the intermediate CA ${subject} of the ${leaf.alias} certificate expires then. ${fix}, and run an update before that`;
    return { text, needsMore: true };
  }
  const when = from > now ? `between ${moment(from)} and ${moment(at)}` : "before that";
  return { text: `${holds}: ${reason(horizon, leaf)}. Run an update ${when}` };
}

function undeclaredText({ alias, ends }: LeafTerm, { by, from = 0, isOutdated }: Loaded, now: number): string {
  const renewed = isOutdated ? "before then" : "after the renewal";
  const when = from > now ? `between ${moment(from)} and then` : renewed;
  return `the certificate that ${by} has loaded expires on ${moment(ends)}, and no update restarts it. Restart it ${when}, or give ${keyName(leafPath(alias))} \`restart\` or \`reloads\`. See docs/clients.md#renewed-certificates`;
}

/** Adjusts the terms for certificates whose files are copied to their applications by every update. */
export function withCopies(leaves: LeafTerm[], copied: LeafAlias[] = []): LeafTerm[] {
  return leaves.map((term) => {
    const { alias, loaded } = term;
    return loaded?.isElsewhere && copied.includes(alias)
      ? { ...term, loaded: { by: loaded.by, from: loaded.from } }
      : term;
  });
}

/** Notes on the certificates that applications which no update can see may still have. */
export function previousCertificateNotes(leaves: LeafTerm[]): string[] {
  return leaves.flatMap(({ loaded: { by, former } = {} }) =>
    former
      ? `${by} has a renewed certificate. If it still uses the previous one, restart it with the new files before ${moment(former.ends)}`
      : [],
  );
}

/** Replaces `trustExpiryNote` while an issuer is down, because the renewals that it assumes will not happen. */
export function unrenewedNote(leaves: LeafTerm[]): string | undefined {
  const [first] = leaves.filter(({ loaded }) => !loaded).sort((a, b) => a.ends - b.ends);
  return (
    first &&
    `unless it is renewed, the ${first.alias} certificate expires on ${moment(first.ends)}. While the issuer is down, an update with nothing else to do fails with ETCD_OUTAGE_NEAR`
  );
}

function reason({ alias, cause, from = 0 }: TrustExpiry, { renewal, loaded }: LeafTerm): string {
  if (loaded) return `the certificate that ${loaded.by} has loaded expires then, and only an update restarts it`;
  const label = renewal?.by.label ?? "";
  const renewed = `cert-manager then renews the ${alias} certificate`;
  switch (cause) {
    case "ends":
      return `the ${alias} certificate expires then, and only an update renews it`;
    case "caEnds":
      return `the CA certificate by which members trust the ${alias} certificate expires then`;
    case "untrusted":
      return `${renewed} with the CA of ${label}, which members do not trust yet`;
    case "unseen":
      return `${renewed}, and the CA of ${label} is not known until it signs: if it is a new CA, members do not trust it`;
    case "rekeyed":
      return `${label} renews its CA with another key on ${moment(from)}, and ${renewed} with it`;
  }
}

/** One line for each certificate and each CA, for the stack's outputs. */
export function trustLines(leaves: LeafTerm[]): string[] {
  const cas = new Map(leaves.flatMap(({ renewal }) => (renewal ? [[renewal.by.label, renewal.by]] : [])));
  // Leave out entries that would only repeat their certificate's line.
  const listed = leaves.filter(({ loaded }) => !loaded?.isElsewhere);
  return [...listed.map(leafLine), ...[...cas.values()].map(caLine)];
}

function leafLine({ alias, ends, caEnds = ends, intermediate, renewal, loaded, isHeld }: LeafTerm): string {
  if (loaded) return `${alias} certificate for the pods of ${loaded.by}: expires on ${moment(ends)}`;
  const next = renewal ? `cert-manager renews it on ${moment(renewal.at)}` : "only an update renews it";
  const chain = intermediate && caEnds < ends ? `; its intermediate CA expires on ${moment(caEnds)}` : "";
  return `${alias} certificate${isHeld ? " of the old CA" : ""}: expires on ${moment(ends)}, ${next}${chain}`;
}

function caLine({ label, trusted, renewal }: CaTerm): string {
  if (trusted === undefined) return `CA of ${label}: not known until it signs`;
  const next = renewal
    ? `cert-manager renews it on ${moment(renewal.at)}, with ${renewal.rekeys ? "another key" : "the same key"}`
    : "no renewal by cert-manager is known";
  return `CA of ${label}: ${trusted ? "trusted by the members" : "not trusted by the members yet"}, ${next}`;
}

/** Minutes are precise enough, because kubelets update Secrets with some delay. */
export function moment(time: number): string {
  return `${new Date(time).toISOString().slice(0, 16)}Z`;
}
