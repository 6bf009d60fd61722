import { isDeepStrictEqual } from "node:util";
import { certificateOf, durationSeconds, type EtcdSpec, type LeafAlias } from "../../config";
import { declaredWorkloads, readOnce } from "../applications";
import type { KubeCluster } from "../cluster";
import { holdsUntil, type LeafTerm } from "./trust-expiry";

export interface Renewals {
  /** The certificates that will be new. */
  issued: LeafAlias[];
  /** The applications that will have restarted. */
  restarted: string[];
}

/** The terms that an update leaves as they are. */
export function keptTerms(terms: LeafTerm[], { issued, restarted }: Renewals): LeafTerm[] {
  return terms.filter(({ alias, loaded }) => !issued.includes(alias) && !(loaded && restarted.includes(loaded.by)));
}

/** `trustHoldsUntil` after an update that keeps the CAs; undefined if that depends on a certificate that is yet to be issued. */
export function predictTrustExpiry(
  { spec, ports }: KubeCluster,
  terms: LeafTerm[],
  renewals: Renewals,
): string | undefined {
  const current = holdsUntil(terms)?.at;
  const kept = keptTerms(terms, renewals).filter(({ isHeld }) => !isHeld);
  const coming = renewals.issued.map((alias) => shortestTerms(spec, alias, terms, ports.clock.now()));
  if (current === undefined || coming.includes(undefined)) return undefined;
  const stays = holdsUntil([...kept, ...coming.flatMap((each) => each ?? [])])?.at === current;
  return stays ? new Date(current).toISOString() : undefined;
}

/**
 * The minimum lifetime of a new certificate, judged by another one from the same issuer, which may grant less than
 * requested.
 */
function shortestTerms(spec: EtcdSpec, alias: LeafAlias, terms: LeafTerm[], now: number): LeafTerm[] | undefined {
  // Pods that no update restarts keep their certificate, whose expiry could then only be estimated.
  if (terms.some((term) => term.alias === alias && term.loaded?.isUndeclared)) return undefined;
  const leaf = certificateOf(spec.tls, alias)!;
  const model = terms.find((term) => {
    const other = certificateOf(spec.tls, term.alias);
    return (
      !term.loaded && isDeepStrictEqual([other?.issuerRef, other?.renewBefore], [leaf.issuerRef, leaf.renewBefore])
    );
  });
  if (model?.begins === undefined || model.intermediate || spec.tls?.secrets) return undefined;
  const granted = model.ends - model.begins;
  const lifetime = Math.min(granted, leaf.duration ? durationSeconds(leaf.duration)! * 1000 : granted);
  const renewal = model.renewal && { ...model.renewal, at: now + model.renewal.everyMs - (granted - lifetime) };
  const ends = now + lifetime;
  const isLoaded = [...declaredWorkloads(spec), ...readOnce(spec)].some((each) => each.alias === alias);
  const term = { ...model, alias, ends, ...(renewal && { renewal }) };
  return isLoaded ? [term, { alias, ends }] : [term];
}
