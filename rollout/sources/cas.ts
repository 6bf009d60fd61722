import type { CaSpec } from "../../config";
import { type Cluster, isOnKubernetes, readTrustedCas } from "../cluster";
import { inOneLine, union } from "../x509";
import type { LookUp } from "./source";
import { sourceOf } from "./sources";

/**
 * What the trust bundle will hold in the end, PEM: the CAs of the certificates, and those that the spec names.
 * Undefined as soon as one is not known. `ca`: the cluster's own CA, if it exists; `lookUp` finds the CA of an issuer.
 */
export async function settledBundle<Ca extends string | undefined>(
  cluster: Cluster,
  ca: string | undefined,
  lookUp: LookUp<Ca>,
): Promise<Ca | undefined> {
  const cas = isOnKubernetes(cluster) ? await sourceOf(cluster.spec).cas(cluster, ca, lookUp) : [];
  return cas && (union(...cas, ...(await readTrustedCas(cluster))) as Ca);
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
