import { certificateName, type LeafSpec } from "../../config";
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
}

/**
 * Predicts what the update will write to a certificate's Secret, by comparing with the cluster and not the last config.
 */
export async function comingWrite(cluster: KubeCluster, leaf: LeafSpec, { steps, leaves }: Predicted): Promise<Write> {
  const alias = leaf.sameAs ?? leaf.alias;
  const material = await cluster.secret(leaf.secretName);
  if (!material) return "certificate";
  if (!leaf.issuerRef) return leaves && leaves[alias] !== fingerprint(material.certificate) ? "certificate" : undefined;
  const name = certificateName(cluster.spec, alias);
  const live = await readCertificate(cluster, { alias });
  if (!live || notIssued(live) || steps.some((step) => step.kind === "reissue" && step.certificate === name))
    return "certificate";
  const wanted = renderCertificateNamed(cluster.spec, name)!;
  const [before, after] = [live.spec, wanted.spec] as [Fields, Fields];
  if (!isSame(requested(before), requested(after))) return "certificate";
  return isSame(before.secretTemplate, after.secretTemplate) ? undefined : "metadata";
}

type Fields = Record<string, unknown>;

function requested({ issuerRef, commonName, subject, duration, dnsNames, usages, privateKey }: Fields): Fields {
  const { algorithm, size } = (privateKey ?? {}) as Fields;
  return { issuerRef, commonName, subject, duration, dnsNames, usages, algorithm, size };
}

function isSame(a: unknown, b: unknown): boolean {
  return contains(a, b) && contains(b, a);
}
