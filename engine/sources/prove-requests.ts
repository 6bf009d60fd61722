import { renderCertificate } from "../../manifests";
import { readCertificate } from "../certificates";
import { contains, failedStep, type KubeCluster } from "../cluster";
import type { SecretMaterial } from "../ports";
import { certificatesOf } from "../x509";
import { issueOnce, type Request } from "./probes";

export interface Proof {
  request: Request;
  material: SecretMaterial;
}

/**
 * Has one issuer sign these requests as test certificates, in parallel. The first request is always signed, and comes
 * first in the result. Any other is skipped if it duplicates an earlier one, or if the same CA has signed it before.
 */
export async function proveRequests(cluster: KubeCluster, requests: Request[]): Promise<Proof[]> {
  const prove = async (request: Request): Promise<Proof> => ({ request, material: await issueOnce(cluster, request) });
  const [head, ...others] = distinct(requests);
  const first = prove(head!);
  const workload = others.length > 0 ? cluster.workload() : undefined;
  const rest = others.map(async (request): Promise<Proof | undefined> => {
    const [runs, current] = await Promise.all([workload, issuedBefore(cluster, request)]);
    // A rejected request cannot harm a cluster that does not exist yet.
    if (!runs || (current && signerOf(current) === signerOf((await first).material))) return undefined;
    return prove(request);
  });
  // Wait for all probes, so that each is deleted before a rejection ends the update.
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

/** The current certificate, if its Certificate object makes the same request. */
async function issuedBefore(cluster: KubeCluster, request: Request): Promise<SecretMaterial | undefined> {
  const [live, material] = await Promise.all([readCertificate(cluster, request), cluster.secret(request.secretName)]);
  return live && contains(live.spec, renderCertificate(cluster.spec, request).spec) ? material : undefined;
}

function signerOf({ certificate, ca = "" }: SecretMaterial): string {
  return [...certificatesOf(certificate).slice(1), ca].join();
}
