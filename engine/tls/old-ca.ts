import { isDeepStrictEqual } from "node:util";
import {
  certificateOf,
  certificateSource,
  type IssuerRef,
  type LeafSpec,
  ownCertificates,
  type TlsSpec,
} from "../../config";
import type { KubeAction, Update } from "../action";
import { readTrustedCas } from "../cluster";
import type { KubePorts } from "../ports";
import { peekCa, peekIssuer, wantedCopy } from "../sources";
import { casNotIn, certificatesOf, haveSameSigner, issued, oldCaWarnings, type Trust } from "../x509";

/** Notes if members will still accept certificates from a CA that the update replaces. The input is the final CAs. */
export const warnOfOldCa: KubeAction<Trust | undefined> = {
  needsKubernetes: true,
  keepsState: true,
  sharesReads: true,
  readOnly: "skip",
  plan: async (planning, finalCas) => ({ notes: await findNotes(planning, finalCas) }),

  /** Repeats it in the summary, because the preview may not have known the issuer's CA. */
  async run(running, finalCas) {
    const { cluster, previous } = running;
    if (!ownCertificates(previous?.tls).some((leaf) => hasOtherOrigin(running, leaf))) return;
    const [note] = await findNotes(running, finalCas);
    if (note !== undefined) cluster.ports.report.inform?.(note);
  },
};

async function findNotes(update: Update<KubePorts>, finalCas: Trust | undefined): Promise<string[]> {
  const found = await Promise.all(
    ownCertificates(update.previous?.tls).map(async (leaf) => {
      const current = (await update.cluster.secret(leaf.secretName))?.certificate ?? "";
      return { current, signer: await nextSigner(update, leaf, current, finalCas) };
    }),
  );
  if (found.every(({ signer }) => signer === "same")) return [];
  const staying = finalCas ? (finalCas.pem ?? "") : await knownToStay(update);
  const notesFor = (kind: Signer): string[] => {
    const leaves = found.flatMap(({ current, signer }) => (signer === kind ? current : []));
    return oldCaWarnings(leaves, staying, update.cluster.ports.clock.now());
  };
  const certain = notesFor("other");
  return certain.length > 0 ? certain : notesFor("unknown").map((line) => `if the new issuer has another CA, ${line}`);
}

type Signer = "same" | "other" | "unknown";

/** Compares the CA that will sign the next certificate with that of the `current` one (PEM). */
async function nextSigner(
  update: Update<KubePorts>,
  leaf: LeafSpec,
  current: string,
  finalCas: Trust | undefined,
): Promise<Signer> {
  const { cluster, previous } = update;
  const { tls, namespace } = cluster.spec;
  const [certificate] = certificatesOf(current);
  if (!certificate || !tls) return "same";
  const { bundle } = await update.live();
  const given = tls.secrets && tls.certificates.find(({ alias }) => alias === leaf.alias);
  if (given) {
    const { material } = await wantedCopy(cluster, given.alias);
    const stays = material.certificate === current || haveSameSigner(current, material.certificate, bundle?.pem ?? "");
    return stays ? "same" : "other";
  }
  const isMoved = hasOtherOrigin(update, leaf);
  if (!isMoved && tls.rotate === previous?.tls?.rotate && casNotIn(finalCas, bundle).length === 0) return "same";
  // Two issuers may share a CA, so compare the CAs and not the issuers' names.
  const ref = certificateOf(tls, leaf.alias)?.issuerRef;
  const [signer] = certificatesOf((ref && (await peekIssuer(cluster.ports, namespace, ref)))?.certificate ?? "");
  if (signer) return issued(signer, certificate) ? "same" : "other";
  if (!isMoved) return "same";
  // The update creates these CAs.
  if (!ref || (tls.issuer && isDeepStrictEqual(ref, tls.issuerRef))) return "other";
  // An issuer whose Secret cannot be read has returned its CA, but that says nothing about its intermediates.
  const returned = isDeepStrictEqual(ref, certificateOf(tls, "server")?.issuerRef) ? finalCas?.server : undefined;
  return certificatesOf(returned ?? "").some((ca) => issued(ca, certificate)) ? "same" : "unknown";
}

function hasOtherOrigin({ previous, cluster: { spec } }: Update, { alias }: LeafSpec): boolean {
  if (!previous?.tls || !spec.tls || !certificateOf(spec.tls, alias)) return false;
  const originIn = (tls: TlsSpec): unknown[] => {
    const { generation, commonName, subject, privateKey } = tls.ca ?? {};
    return [certificateSource(tls), certificateOf(tls, alias)?.issuerRef, generation, commonName, subject, privateKey];
  };
  return !isDeepStrictEqual(originIn(previous.tls), originIn(spec.tls));
}

/** The CAs that are known to stay even though the new issuer has not signed anything yet (PEM). */
async function knownToStay(update: Update<KubePorts>): Promise<string> {
  const { cluster, previous } = update;
  const rootIssuer = (tls: TlsSpec | undefined): IssuerRef | undefined => tls?.issuer?.issuerRef ?? tls?.issuerRef;
  const ref = rootIssuer(cluster.spec.tls);
  const seen = ref && (await peekCa(cluster.ports, cluster.spec.namespace, ref));
  const keepsParent =
    (cluster.spec.tls?.issuer ?? previous?.tls?.issuer) && isDeepStrictEqual(ref, rootIssuer(previous?.tls));
  const root = seen ?? (keepsParent ? (await update.live()).bundle?.pem : undefined);
  return [root ?? "", ...(await readTrustedCas(cluster))].join("\n");
}
