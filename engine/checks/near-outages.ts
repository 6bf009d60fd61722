import { type EtcdSpec, heldSecretName, keyName, leafPath } from "../../config";
import { rekeyingProblem } from "./ca-renewal";
import { type LeafTerm, moment, WARN_MS } from "./trust-expiry";

const DAY_MS = 86_400_000;

/** A daily job may get no second attempt within this time. */
const LAST_CHANCE_MS = 2 * DAY_MS;

/**
 * Lists what will cut members or clients off unless somebody acts, one line each, with the fix. An expiry counts from
 * two weeks before, and not if cert-manager or a later update prevents it. A new key for a CA counts a year ahead.
 */
export function nearOutages(spec: EtcdSpec, terms: LeafTerm[], now: number): string[] {
  const lines = terms.flatMap((term) =>
    term.loaded
      ? [
          stuckApplication(term, now) ??
            forgottenApplication(spec, term, now) ??
            unseenApplication(term, now) ??
            lateRenewal(term, terms, now),
        ]
      : [endingCa(spec, term, now) ?? endingLeaf(spec, term, now), rekeyedCa(term)],
  );
  return [...new Set(lines.filter((line) => line !== undefined))];
}

function stuckApplication({ alias, ends, loaded }: LeafTerm, now: number): string | undefined {
  if (!loaded?.stuck || ends - now >= WARN_MS) return undefined;
  return `${keyName(leafPath(alias))}.restart: the certificate that ${loaded.by} has loaded ${expires(ends, now)}, and no update can restart it, because ${loaded.stuck}. Change that and run an update, or replace its pods yourself`;
}

/** Only once there is a renewed certificate, because a restart would not help before. */
function forgottenApplication(spec: EtcdSpec, { alias, ends, loaded }: LeafTerm, now: number): string | undefined {
  if (!loaded?.isUndeclared || !loaded.isOutdated || ends - now >= WARN_MS) return undefined;
  const { by, isRestartable } = loaded;
  const fix = isRestartable
    ? `Add "${by}" to \`restart\` of this entry, or run \`kubectl -n ${spec.namespace} rollout restart ${by}\``
    : "Replace its pods";
  return `${keyName(leafPath(alias))}: the certificate that ${by} has loaded ${mayExpire(ends, now)}, and no update restarts it. ${fix}. ${ifItReloads()}`;
}

function unseenApplication({ alias, loaded }: LeafTerm, now: number): string | undefined {
  const { by, former } = loaded ?? {};
  if (!former || former.ends - now >= WARN_MS) return undefined;
  return `${keyName(leafPath(alias))}: the previous certificate of ${by} ${mayExpire(former.ends, now)}, and no update can see whether it still uses that one. Restart it with the renewed files, and then confirm that: run ${former.confirm}. ${ifItReloads(former.declare)}`;
}

function ifItReloads(fix = "set `reloads: true`"): string {
  return `If it always loads renewed files without you, ${fix} instead`;
}

/**
 * A daily job can miss the time between a renewal and the expiry, and a person needs another day to act on its failure.
 * Whoever uses certificates that last less than two weeks must run the job more often anyway.
 */
function lateRenewal({ alias, loaded }: LeafTerm, terms: LeafTerm[], now: number): string | undefined {
  const { ends = 0, begins = ends, renewal } = terms.find((each) => each.alias === alias && !each.loaded) ?? {};
  if (!loaded || !renewal || ends - begins <= WARN_MS || ends - now >= WARN_MS) return undefined;
  if (ends - renewal.at >= (loaded.isUndeclared ? LAST_CHANCE_MS : DAY_MS)) return undefined;
  return `${keyName(leafPath(alias))}.renewBefore: the certificate ${expires(ends, now)}, and is not renewed until ${moment(renewal.at)}, which leaves no time to restart ${loaded.by}. Remove that key`;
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

/** Even if an update could run between the two renewals, any certificate may be reissued before it does. */
function rekeyedCa({ renewal }: LeafTerm): string | undefined {
  if (!renewal?.by.rekeying) return undefined;
  const { rule, fix } = rekeyingProblem(renewal.by.label, renewal.by.rekeying);
  return `${keyName("tls")}: ${rule}. ${fix}. Or move to ${keyName("tls.issuer")} without an issuerRef, whose CA keeps its key`;
}

/** A renewal is overdue once half of the time between the renewal time and the expiry has passed. */
function isOverdue(renewsAt: number, ends: number, now: number): boolean {
  return now > (renewsAt + ends) / 2;
}

function expires(time: number, now: number): string {
  return `${time > now ? "expires" : "expired"} on ${moment(time)}`;
}

/** For an estimate. */
function mayExpire(time: number, now: number): string {
  return `${time > now ? "expires" : "may have expired"} on ${moment(time)}`;
}
