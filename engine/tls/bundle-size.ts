import { type CodedProblem, caProblems, FEWER_CAS, withoutCode } from "../../config";
import { memberBundleKey, renderTrustBundle, sizeProblems, TRUST_BUNDLE_KEY } from "../../manifests";
import { hasTlsMembers, type Update } from "../action";
import { copyingWorkload, isOnKubernetes, readRevisions, revisionsInUse } from "../cluster";
import { casNotIn, certificatesOf, mergeTrust, revisionOf, type Trust } from "../x509";

const CAUSE = { key: "tls.trustedCAs", fix: FEWER_CAS };

/** Takes the place of a CA that the update creates. It is longer than one with an RSA key of 4096 bits. */
const COMING = " ".repeat(2560);

/** The problems of moving to these CAs. An update that leaves the trust bundle as it is has none, and can renew certificates. */
export async function bundleSizeProblems(update: Update, finalCas: Trust): Promise<CodedProblem[]> {
  const { cluster } = update;
  const { observation, bundle } = await update.live();
  if (bundle && revisionOf(bundle) === revisionOf(finalCas)) return [];
  const count = casNotIn(finalCas, undefined).length;
  const tooMany = count > certificatesOf(bundle?.pem ?? "").length ? caProblems(finalCas.pem ?? "", count) : [];
  if (tooMany.length > 0) return tooMany.map(withoutCode);
  if (!isOnKubernetes(cluster) || !finalCas.pem) return [];
  const inUse = revisionsInUse(await readRevisions(cluster), observation);
  const both = hasTlsMembers(observation) ? mergeTrust(bundle, finalCas)! : finalCas;
  const restart = Object.values(inUse).some((pem) => casNotIn(finalCas, { pem }).length > 0);
  // An update writes the ConfigMap twice: with the CAs of both sides, and then with the final ones.
  const writes = [
    ...(casNotIn(both, bundle).length > 0 ? [withRevision(inUse, both)] : []),
    withRevision(restart ? withRevision({}, both) : inUse, finalCas),
  ];
  const object = renderTrustBundle(cluster.spec, finalCas.pem);
  const copying = copyingWorkload(observation.workload);
  return writes.flatMap((data) => sizeProblems({ ...object, data }, CAUSE, copying)).slice(-1);
}

function withRevision(data: Record<string, string>, trust: Trust): Record<string, string> {
  const pem = trust.pem + (trust.coming ? COMING : "");
  return { ...data, [TRUST_BUNDLE_KEY]: pem, [memberBundleKey(revisionOf(trust))]: pem };
}
