import { isDeepStrictEqual } from "node:util";
import type { EtcdSpec } from "../../config";
import type { Planned, Planning } from "../action";
import { FatalError, Refusal } from "../cluster";
import type { PlanStep } from "../plan";
import { expected } from "../ports";
import { issuersOf } from "../sources";
import type { Trust } from "../x509";
import { predictCas } from "./predicted-cas";

const ASSUMED = "this account cannot see the next CA, so the plan assumes that it is new";

/**
 * The CAs of the new certificates, for an account that may be unable to read their Secrets. In that case the config
 * decides: unchanged sources are assumed to have the CAs in the trust bundle, and a changed source to have a new CA.
 */
export async function assumedCas(planning: Planning): Promise<Planned<Trust | undefined>> {
  const { cluster, request, previous } = planning;
  if (request.finalCas !== undefined) return { result: { pem: request.finalCas } };
  const { bundle } = await planning.live();
  const { spec } = cluster;
  const steps = issuersOf(spec).map((issuer): PlanStep => ({ kind: "ask-issuer", issuer }));
  const isSame = previous && isDeepStrictEqual(sourcesOf(previous), sourcesOf(spec));
  const seen = await unlessHidden(predictCas(cluster, request, previous));
  if (seen?.trust) return { steps, result: seen.trust };
  if (isSame && bundle) return { steps, result: bundle };
  const coming = { subject: "the new CA", keepsKey: false };
  return { steps, notes: bundle ? [ASSUMED] : [], result: { coming } };
}

function sourcesOf(spec: EtcdSpec): unknown[] {
  const { ca, secrets, trustedCAs } = spec.tls ?? {};
  return [issuersOf(spec), ca, secrets, trustedCAs];
}

/** Returns undefined if the read fails for a Secret that seems to be missing, but may only be hidden from the account. */
export function unlessHidden<T>(read: Promise<T>): Promise<T | undefined> {
  return read.catch((error: unknown) => {
    if (!(error instanceof Refusal || error instanceof FatalError)) expected(error, "forbidden", "no-answer");
    return undefined;
  });
}
