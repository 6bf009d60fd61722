import { type EtcdSpec, isSameCa } from "../../config";
import type { UpdateRequest } from "../action";
import { deletedIssuerText } from "../checks";
import { type Cluster, early, isOnKubernetes, readTrustedCas } from "../cluster";
import { currentCa, findFinalCas, isAmong, peekPermittedCa, subjectOf, toleratedOutages } from "../sources";
import type { Trust } from "../x509";

interface Predicted {
  /** Absent if only the issuer can tell. */
  trust?: Trust;
  warnings: string[];
}

/** The final trust bundle, as far as a preview can know it. This includes a CA that the update will create. */
export async function predictCas(
  cluster: Cluster,
  request: UpdateRequest,
  previous: EtcdSpec | undefined,
): Promise<Predicted> {
  const { spec } = cluster;
  const outages = early(toleratedOutages(cluster));
  const known = await findFinalCas(cluster, request.ca, async (ref, issuing) => {
    const ca = await peekPermittedCa(issuing, ref);
    return isAmong(await outages, ref) ? currentCa(issuing, ref) : ca;
  });
  if (known) return { trust: known, warnings: [] };
  if (!isOnKubernetes(cluster)) return { warnings: [] };
  const { ca, issuer, issuerRef } = spec.tls ?? {};
  if (issuer && issuerRef && previous?.tls?.issuerRef?.name === issuerRef.name) {
    const live = await cluster.ports.kube.issuer(issuerRef.kind, spec.namespace, issuerRef.name, issuerRef.apiGroup);
    return { warnings: live ? [] : [deletedIssuerText(spec, issuerRef.name)] };
  }
  // If another issuer signs the CA, members trust that issuer's root.
  const coming = ca ?? (issuer?.issuerRef ? undefined : issuer);
  if (!coming) return { warnings: [] };
  const others = (await readTrustedCas(cluster)).join("\n");
  const before = previous?.tls?.ca;
  const renewed = ca !== undefined && before !== undefined && !request.createsCaKey && isSameCa(before, ca);
  const trust = { ...(others !== "" && { pem: others }), coming: { subject: subjectOf(coming), keepsKey: renewed } };
  return { trust, warnings: [] };
}
