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
import { predictCas } from "./predicted-cas";

/** Warns if members will still accept certificates from a CA that the update replaces. The input is the final CAs. */
export const warnOfOldCa: KubeAction<Trust | undefined> = {
  needsKubernetes: true,
  keepsState: true,
  readOnly: "assume",
  assume: async () => ({}),
  plan: async (planning, settled) => ({ warnings: await findWarnings(planning, settled) }),

  /** Warns only about what the preview could not know without asking an issuer. */
  async run(running, settled) {
    const { cluster, request, previous } = running;
    if (!ownCertificates(previous?.tls).some((leaf) => hasOtherOrigin(running, leaf))) return;
    const [warning] = await findWarnings(running, settled);
    if (warning === undefined) return;
    const predicted = await findWarnings(running, (await predictCas(cluster, request, previous)).trust);
    if (predicted.length === 0) cluster.ports.report.warn?.(warning);
  },
};

async function findWarnings(update: Update<KubePorts>, settled: Trust | undefined): Promise<string[]> {
  const found = await Promise.all(
    ownCertificates(update.previous?.tls).map((leaf) => ifReplaced(update, leaf, settled)),
  );
  const leaves = found.filter((leaf) => leaf !== undefined);
  if (leaves.length === 0) return [];
  const staying = settled ? (settled.pem ?? "") : await knownToStay(update);
  return oldCaWarnings(leaves, staying, update.cluster.ports.clock.now());
}

/** The current certificate (PEM), if a different CA will sign the next one. */
async function ifReplaced(
  update: Update<KubePorts>,
  leaf: LeafSpec,
  settled: Trust | undefined,
): Promise<string | undefined> {
  const { cluster, previous } = update;
  const { tls, namespace } = cluster.spec;
  const current = (await cluster.secret(leaf.secretName))?.certificate ?? "";
  const [certificate] = certificatesOf(current);
  if (!certificate || !tls) return undefined;
  const { bundle } = await update.live();
  const given = tls.secrets && tls.certificates.find(({ alias }) => alias === leaf.alias);
  if (given) {
    const { material } = await wantedCopy(cluster, given.alias);
    const stays = material.certificate === current || haveSameSigner(current, material.certificate, bundle?.pem ?? "");
    return stays ? undefined : current;
  }
  if (hasOtherOrigin(update, leaf)) return current;
  const mayChange = tls.rotate !== previous?.tls?.rotate || casNotIn(settled, bundle).length > 0;
  const seen = mayChange && leaf.issuerRef ? await peekIssuer(cluster.ports, namespace, leaf.issuerRef) : undefined;
  const [signer] = certificatesOf(seen?.certificate ?? "");
  return signer && !issued(signer, certificate) ? current : undefined;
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
