import { isDeepStrictEqual } from "node:util";
import { hasTlsMembers, type Planning } from "../action";
import { issuersOf } from "../sources";
import { revisionOf } from "../x509";

/**
 * The revision of the trust bundle at the end of the plan, if known. An issuer that does not reveal its CA is assumed
 * to keep it. The plan assumes the same: it has no restarts for a new CA, and only says that more may follow.
 */
export async function comingRevision(planning: Planning): Promise<{ trustRevision?: string }> {
  const { request, previous, parts } = planning;
  const [{ observation }, { bundle }] = await Promise.all([planning.live(), planning.look()]);
  if (!request.spec.tls || !hasTlsMembers(observation) || !bundle?.pem || bundle.coming) return {};
  const isHidden = parts.some(({ steps = [] }) => steps.some(({ mayRestart }) => mayRestart));
  const keepsIssuers = previous !== undefined && isDeepStrictEqual(issuersOf(previous), issuersOf(request.spec));
  const keepsFurtherCas = isDeepStrictEqual(previous?.tls?.trustedCAs, request.spec.tls.trustedCAs);
  return isHidden && !(keepsIssuers && keepsFurtherCas) ? {} : { trustRevision: revisionOf(bundle) };
}

/** The number of the revocation list at the end of the plan, if members read one. */
export async function comingRevocations(planning: Planning): Promise<{ revocations?: number }> {
  const { list } = (await planning.look()).revocations ?? {};
  return list && planning.request.spec.tls ? { revocations: list.number } : {};
}
