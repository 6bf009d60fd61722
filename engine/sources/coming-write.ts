import { certificateName, type EtcdSpec, type LeafSpec } from "../../config";
import { fingerprint, renderCertificateNamed } from "../../manifests";
import { notIssued, readCertificate } from "../certificates";
import { contains, type KubeCluster } from "../cluster";
import type { PlanStep } from "../plan";

/** What changes in a Secret. */
export type Write = "certificate" | "metadata" | undefined;

interface Predicted {
  /** The steps planned by the certificate source. */
  steps: PlanStep[];
  /** See `UpdateRequest`. */
  leaves: Record<string, string> | undefined;
  /** The last config, which shows the fields that the update removes. */
  previous: EtcdSpec | undefined;
}

/**
 * Predicts what the update will write to a certificate's Secret, by comparing with the cluster. The fields that a lock
 * file, a patch or an admission policy adds to the Certificate stay, so they cause no write.
 */
export async function comingWrite(cluster: KubeCluster, leaf: LeafSpec, predicted: Predicted): Promise<Write> {
  const { steps, leaves, previous } = predicted;
  const alias = leaf.sameAs ?? leaf.alias;
  const material = await cluster.secret(leaf.secretName);
  if (!material) return "certificate";
  if (!leaf.issuerRef) return leaves && leaves[alias] !== fingerprint(material.certificate) ? "certificate" : undefined;
  const name = certificateName(cluster.spec, alias);
  const live = await readCertificate(cluster, { alias });
  if (!live || notIssued(live) || steps.some((step) => step.kind === "reissue" && step.certificate === name))
    return "certificate";
  const specs = [live, renderCertificateNamed(cluster.spec, name), previous && renderCertificateNamed(previous, name)];
  const changes = (part: (fields: Fields) => unknown): boolean => {
    const [now, wanted, last] = specs.map((each) => each && part(each.spec as Fields));
    return !contains(now, wanted) || losesField(now, wanted, last);
  };
  if (changes(requested)) return "certificate";
  return changes(({ secretTemplate }) => secretTemplate) ? "metadata" : undefined;
}

type Fields = Record<string, unknown>;

function requested({ issuerRef, commonName, subject, duration, dnsNames, usages, privateKey }: Fields): Fields {
  const { algorithm, size } = (privateKey ?? {}) as Fields;
  return { issuerRef, commonName, subject, duration, dnsNames, usages, algorithm, size };
}

/** Whether `live` still has a field of `last` that `wanted` lacks. */
function losesField(live: unknown, wanted: unknown, last: unknown): boolean {
  if (live === undefined || last === undefined) return false;
  if (typeof last !== "object" || last === null || Array.isArray(last)) return wanted === undefined;
  return Object.entries(last).some(([key, value]) =>
    losesField((live as Fields | null)?.[key], (wanted as Fields | undefined)?.[key], value),
  );
}
