import { certificateName, certificateOf, type EtcdSpec, type LeafAlias, ownCertificates, same } from "../../config";
import {
  type KubeCluster,
  type LeafTerm,
  type PlanStep,
  predictTrustExpiry,
  readableLifetimes,
  readBundle,
} from "../../engine";
import { trustRevision } from "../../manifests";

/*
 * When a resource changes, a preview uses its inputs as its outputs and treats all other outputs as unknown, so
 * everything that uses them would appear to change. To avoid that, checks add the outputs that they can predict to the
 * inputs, as hidden fields, which saved plans do not contain.
 */

/** What the preview of Rollout tells later resources about the certificates after the update. */
export interface PredictedOutputs {
  /** The revision of the trust bundle; absent if it is not known. */
  revision: string | undefined;
  /** The certificates that will be new. */
  issued: LeafAlias[];
  /** The applications that will have restarted. */
  restarted: string[];
}

interface Certificates {
  spec: EtcdSpec;
  /** See `RolloutInputs`. */
  leaves?: Record<string, string> | string;
}

export function predict(
  olds: Partial<Certificates>,
  { spec, leaves }: Certificates,
  steps: PlanStep[],
  revision: string | undefined,
): PredictedOutputs {
  const named = steps.flatMap((step) => ("certificate" in step ? step.certificate : []));
  const printOf = (all: Certificates["leaves"], alias: LeafAlias): string | undefined =>
    typeof all === "object" ? all[alias] : all;
  const issued = ownCertificates(spec.tls).filter(
    (leaf) =>
      revision === undefined ||
      !same(certificateOf(olds.spec?.tls, leaf.alias), leaf) ||
      named.includes(certificateName(spec, leaf.alias)) ||
      printOf(olds.leaves, leaf.alias) !== printOf(leaves, leaf.alias),
  );
  const restarted = steps.flatMap((step) => (step.kind === "restart-application" ? step.application : []));
  return { revision, issued: issued.map(({ alias }) => alias), restarted };
}

/**
 * Predicts the Membership outputs that other resources use, where possible. Pass `lifetimes` if it is being read
 * anyway.
 */
export async function previewOutputs(
  cluster: KubeCluster,
  predictedOutputs: PredictedOutputs | undefined,
  lifetimes?: Promise<LeafTerm[]>,
): Promise<{ caBundle?: string; comingHorizon?: string | undefined }> {
  const caBundle = predictedOutputs?.revision && (await readBundle(cluster));
  if (!caBundle || trustRevision(caBundle) !== predictedOutputs.revision) return {};
  const terms = await (lifetimes ?? readableLifetimes(cluster));
  return { caBundle, comingHorizon: predictTrustExpiry(cluster, terms, predictedOutputs) };
}
