import { certificateName } from "../../config";
import { CERT_MANAGER, renderCertificate } from "../../manifests";
import { contains, failedStep, type KubeCluster } from "../cluster";
import type { SecretMaterial } from "../ports";
import { certificatesOf } from "../x509";
import { issueOnce, type Request } from "./probes";

export interface Proof {
  request: Request;
  material: SecretMaterial;
}

/**
 * Lets one issuer sign these requests as throwaway certificates, side by side. The first is always signed, and comes first in
 * the result. Of the others, those are left out that equal an earlier one, or that the same CA has signed before.
 */
export async function proveRequests(cluster: KubeCluster, requests: Request[]): Promise<Proof[]> {
  const prove = async (request: Request): Promise<Proof> => ({ request, material: await issueOnce(cluster, request) });
  const [head, ...others] = distinct(requests);
  const first = prove(head!);
  const workload = others.length > 0 ? cluster.workload() : undefined;
  const rest = others.map(async (request): Promise<Proof | undefined> => {
    const [runs, present] = await Promise.all([workload, issuedBefore(cluster, request)]);
    // A refusal can do no harm to a cluster that does not exist yet.
    if (!runs || (present && signerOf(present) === signerOf((await first).material))) return undefined;
    return prove(request);
  });
  // Every probe is deleted before a refusal ends the update.
  const ends = await Promise.all([first, ...rest].map((proof) => proof.catch(failedStep)));
  return ends.flatMap((end) => {
    if (end instanceof Error) throw end;
    return end ?? [];
  });
}

function distinct(requests: Request[]): Request[] {
  const asked = requests.map(({ alias: _, secretName: __, renewBefore: ___, ...fields }) => JSON.stringify(fields));
  return requests.filter((_, index) => asked.indexOf(asked[index]!) === index);
}

/** The present leaf, if its Certificate asks for the same. */
async function issuedBefore(cluster: KubeCluster, request: Request): Promise<SecretMaterial | undefined> {
  const { spec } = cluster;
  const [live, material] = await Promise.all([
    cluster.get(CERT_MANAGER, "Certificate", certificateName(spec, request.alias)),
    cluster.secret(request.secretName),
  ]);
  return live && contains(live.spec, renderCertificate(spec, request).spec) ? material : undefined;
}

function signerOf({ certificate, ca = "" }: SecretMaterial): string {
  return [...certificatesOf(certificate).slice(1), ca].join();
}
