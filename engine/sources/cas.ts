import type { CaSpec } from "../../config";
import { type Cluster, isOnKubernetes, readTrustedCas } from "../cluster";
import { inOneLine, type Trust, union } from "../x509";
import type { LookUp } from "./source";
import { sourceOf } from "./sources";

/**
 * The final trust bundle: the CAs of the certificates, plus the CAs that the spec lists. Undefined if any of them is
 * unknown. `ca` is the cluster's own CA, if it exists. `lookUp` finds the CA of an issuer.
 */
export async function findFinalCas(
  cluster: Cluster,
  ca: string | undefined,
  lookUp: LookUp<string | undefined>,
): Promise<Trust | undefined> {
  const cas = isOnKubernetes(cluster) ? await sourceOf(cluster.spec).cas(cluster, ca, lookUp) : [];
  return cas && { pem: union(...cas, ...(await readTrustedCas(cluster))), server: cas[0] };
}

/** The subject of the cluster's own CA, as a plan shows it before the CA exists. */
export function subjectOf({ commonName, subject }: Pick<CaSpec, "commonName" | "subject">): string {
  const parts: [string, string[] | string | undefined][] = [
    ["C", subject.countries],
    ["O", subject.organizations],
    ["OU", subject.organizationalUnits],
    ["L", subject.localities],
    ["ST", subject.provinces],
    ["street", subject.streetAddresses],
    ["postalCode", subject.postalCodes],
    ["CN", commonName],
    ["serialNumber", subject.serialNumber],
  ];
  const lines = parts.flatMap(([name, values]) => [values ?? []].flat().map((value) => `${name}=${value}`));
  return inOneLine(lines.join("\n"));
}
