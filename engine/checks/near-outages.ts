import { type EtcdSpec, heldSecretName, keyName, leafPath } from "../../config";
import { type LeafTerm, moment, TOO_SHORT_MS, WARN_MS } from "./trust-expiry";

/** A daily job may get no second attempt within this time. */
const LAST_CHANCE_MS = 2 * 86_400_000;

/**
 * Lists what will cut members or clients off within two weeks unless somebody acts, one line each, with the fix. Leaves
 * out anything that cert-manager or a later update will renew in time.
 */
export function nearOutages(spec: EtcdSpec, terms: LeafTerm[], now: number): string[] {
  const lines = terms.map((term) =>
    term.loaded
      ? stuckApplication(term, now)
      : (endingCa(spec, term, now) ?? endingLeaf(spec, term, now) ?? rekeyedCa(term, now)),
  );
  return [...new Set(lines.filter((line) => line !== undefined))];
}

function stuckApplication({ alias, ends, loaded }: LeafTerm, now: number): string | undefined {
  if (!loaded?.stuck || ends - now >= WARN_MS) return undefined;
  return `${keyName(leafPath(alias))}.restart: the certificate that ${loaded.by} has loaded ${expires(ends, now)}, and no update can restart it, because ${loaded.stuck}. Change that and run an update, or replace its pods yourself`;
}

function endingLeaf(spec: EtcdSpec, term: LeafTerm, now: number): string | undefined {
  const { alias, ends, begins = ends, renewal, isHeld, isFirst } = term;
  const left = ends - now;
  if (left >= WARN_MS) return undefined;
  if (renewal)
    return isOverdue(renewal.at, ends, now)
      ? `${keyName(leafPath(alias))}: the certificate ${expires(ends, now)}, and cert-manager has not renewed it since ${moment(renewal.at)}. Check that cert-manager runs, and read the Events of the Certificate`
      : undefined;
  // Certificates are usually renewed when a third of their lifetime is left, however short that is.
  const isLate = left < (ends - begins) / 4;
  if (isHeld)
    return isLate
      ? `${keyName("tls.pauseCAChange")}: the server certificate ${spec.hosts ? "of the old CA" : `in Secret ${heldSecretName(spec)}`} ${expires(ends, now)}, and the old CA issues no other. Move the clients to the new CA, and remove the key`
      : undefined;
  const { supplied } = term;
  if (!supplied || !(isLate || (isFirst && left < LAST_CHANCE_MS))) return undefined;
  return `${supplied.path}: ${supplied.what} ${expires(ends, now)}. ${supplied.fix}, and run an update`;
}

function endingCa(spec: EtcdSpec, term: LeafTerm, now: number): string | undefined {
  const { ends, caEnds, intermediate, renewal, isHeld } = term;
  if (caEnds === undefined || caEnds - now >= WARN_MS) return undefined;
  // The certificate and its chain are replaced before the intermediate expires.
  if (intermediate && caEnds > ends) return undefined;
  const { exchangedFrom, renewal: next } = renewal?.by ?? {};
  const isRenewed = exchangedFrom !== undefined || (next && next.at < caEnds && !isOverdue(next.at, caEnds, now));
  if (isRenewed || (term.hasOwnCa && !isHeld)) return undefined;
  const when = expires(caEnds, now);
  if (isHeld)
    return `${keyName("tls.pauseCAChange")}: the old CA ${when}. Move the clients to the new CA, and remove the key`;
  if (intermediate)
    return `${keyName("tls")}: the intermediate CA ${intermediate.subject} ${when}. ${intermediate.fix}, and run an update`;
  if (!renewal)
    return `${keyName("tls")}: the CA of the certificates ${when}. Supply a renewed CA or certificates from another CA, and run an update`;
  const fix = spec.tls!.issuer ? `Raise ${keyName("tls.issuer.generation")}` : "Renew it or choose another issuer";
  return `${keyName("tls")}: the CA of ${renewal.by.label} ${when}. ${fix}, and run an update`;
}

/** Warns if cert-manager will change the CA's key and sign with it before a daily update can make the members trust it. */
function rekeyedCa({ renewal }: LeafTerm, now: number): string | undefined {
  if (!renewal?.by.trusted || !renewal.by.renewal?.rekeys) return undefined;
  const { at, everyMs, by } = renewal;
  const from = by.renewal!.at;
  const signs = at + Math.max(0, Math.ceil((from - at) / everyMs)) * everyMs;
  if (from <= now || signs - now >= WARN_MS || signs - from >= TOO_SHORT_MS) return undefined;
  return `${keyName("tls")}: ${by.label} renews its CA with another key on ${moment(from)}, and signs with it before an update can make the members trust it. Set privateKey.rotationPolicy: Never in the Certificate of that CA`;
}

/** A renewal is overdue once half of the time between the renewal time and the expiry has passed. */
function isOverdue(renewsAt: number, ends: number, now: number): boolean {
  return now > (renewsAt + ends) / 2;
}

function expires(time: number, now: number): string {
  return `${time > now ? "expires" : "expired"} on ${moment(time)}`;
}
