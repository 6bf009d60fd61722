import { type CodedProblem, keptKeyProblem, type LeafSpec, ownCertificates } from "../../config";
import type { Planning } from "../action";
import { refuse } from "../cluster";
import type { KubePorts } from "../ports";
import { casNotIn, chainsTo, type Trust } from "../x509";

/**
 * Refuses to trust a new CA that would sign a key which cert-manager keeps. The config shows another issuer, but only
 * the cluster shows a new CA behind the same one.
 */
export async function checkKeptKeys(planning: Planning<KubePorts>, finalCas: Trust | undefined): Promise<void> {
  const { cluster, request } = planning;
  const kept = ownCertificates(cluster.spec.tls).filter(({ privateKey }) => privateKey.rotationPolicy === "Never");
  if (kept.length === 0 || !finalCas || request.hidesSecrets) return;
  const [added] = casNotIn(finalCas, (await planning.live()).bundle);
  if (!added) return;
  const problemsOf = async ({ alias, secretName }: LeafSpec): Promise<CodedProblem[]> => {
    const material = await cluster.secret(secretName);
    const isSignedAgain = material !== undefined && !chainsTo(material.certificate, finalCas.pem ?? "");
    return isSignedAgain ? [{ code: null, ...keptKeyProblem(alias, `the new CA ${added.subject}`) }] : [];
  };
  refuse((await Promise.all(kept.map(problemsOf))).flat());
}
