import { certificateName, certificateOf, type EtcdSpec, ownCertificates, same } from "../../config";
import { trustRevision } from "../../manifests";
import type { Renewals } from "../checks";
import { type Cluster, readBundle } from "../cluster";
import type { PlanStep } from "../plan";

/** What a planned update does to the certificates. */
export interface ComingRenewals extends Renewals {
  /** The revision of the trust bundle afterwards; absent if it is not known. */
  revision: string | undefined;
}

export interface LastCertificates {
  spec?: EtcdSpec | undefined;
  /** Fingerprints of the certificates that cert-manager does not issue, by alias. A string stands for unknown ones. */
  leaves?: Record<string, string> | string | undefined;
}

export function renewalsOf(
  last: LastCertificates,
  { spec, leaves }: LastCertificates & { spec: EtcdSpec },
  steps: PlanStep[],
  revision: string | undefined,
): ComingRenewals {
  const named = steps.flatMap((step) => ("certificate" in step ? step.certificate : []));
  const printOf = (all: LastCertificates["leaves"], alias: string): string | undefined =>
    typeof all === "object" ? all[alias] : all;
  const issued = ownCertificates(spec.tls).filter(
    (leaf) =>
      revision === undefined ||
      !same(certificateOf(last.spec?.tls, leaf.alias), leaf) ||
      named.includes(certificateName(spec, leaf.alias)) ||
      printOf(last.leaves, leaf.alias) !== printOf(leaves, leaf.alias),
  );
  const restarted = steps.flatMap((step) => (step.kind === "restart-application" ? step.application : []));
  return { revision, issued: issued.map(({ alias }) => alias), restarted };
}

/** The trust bundle, PEM, if the update is known to leave it as it is. */
export async function keptBundle(cluster: Cluster, renewals: ComingRenewals | undefined): Promise<string | undefined> {
  const bundle = renewals?.revision && (await readBundle(cluster));
  return bundle && trustRevision(bundle) === renewals.revision ? bundle : undefined;
}
