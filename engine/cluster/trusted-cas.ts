import { keyName, orFault, readCas, type TrustedCa } from "../../config";
import type { Cluster } from "./cluster";
import { FatalError } from "./wait";

/**
 * Reads the CAs of `tls.trustedCAs`, PEM. Throws `FatalError` if an object does not exist or contains no certificate.
 */
export async function readTrustedCas(cluster: Cluster): Promise<string[]> {
  const { trustedCAs = [] } = cluster.spec.tls ?? {};
  return Promise.all(trustedCAs.map((ca, index) => readTrustedCa(cluster, ca, index)));
}

async function readTrustedCa(cluster: Cluster, ca: TrustedCa, index: number): Promise<string> {
  if ("pem" in ca) return ca.pem;
  const [kind, ref] = "configMap" in ca ? (["ConfigMap", ca.configMap] as const) : (["Secret", ca.secret] as const);
  const object = await cluster.get("v1", kind, ref.name);
  const label = `${keyName("tls.trustedCAs")}[${index}]: ${kind} ${cluster.spec.namespace}/${ref.name}`;
  if (!object)
    throw new FatalError("ETCD_PREREQUISITE_MISSING", `${label} does not exist. Correct it, or remove the entry`);
  const under = (field: unknown): string | undefined => (field as Record<string, string> | undefined)?.[ref.key];
  // kubectl puts a file that is not UTF-8 into the binaryData of a ConfigMap.
  const base64 = under(kind === "Secret" ? object.data : object.binaryData);
  const pem = orFault(() => readCas(base64 ? Buffer.from(base64, "base64") : (under(object.data) ?? "")));
  if (typeof pem === "string") return pem;
  throw new FatalError(
    "ETCD_CERTIFICATE_UNUSABLE",
    `${label} has no certificate under the key ${ref.key} that members can use: it ${pem.message}`,
  );
}
