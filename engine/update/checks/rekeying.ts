import { codedProblem, type EtcdSpec, keyName, same } from "../../../config";
import type { Part, Planning } from "../../action";
import { issuerLabel, readCaFuture, rekeyingProblem } from "../../checks";
import { readTrustedCas, refuse } from "../../cluster";
import type { KubePorts } from "../../ports";
import { distinctIssuers, type NamedIssuer } from "../../sources";
import { refusedCas } from "../../x509";

/**
 * Refuses to start using an issuer whose CA gets a new key between two updates. If the cluster depends on that CA
 * already, a refusal would also block repairs and rollbacks, so the update fails at its end instead.
 */
export async function checkNewIssuers(planning: Planning<KubePorts>): Promise<Part> {
  const { cluster, previous, request } = planning;
  const { ports, spec } = cluster;
  const known = previous ? outsideIssuers(previous) : [];
  const added = outsideIssuers(spec).filter(({ ref }) => !known.some((each) => same(each.ref, ref)));
  const notes: string[] = [];
  for (const { path, ref } of added) {
    const { anchor = "", rekeying } = (await readCaFuture(ports, spec.namespace, ref)) ?? {};
    if (!rekeying || (await dependsOn(planning, anchor))) continue;
    const { rule, fix } = rekeyingProblem(issuerLabel(spec.namespace, ref), rekeying);
    // The same program may have the fix, which a preview does not apply.
    if (request.awaits && rekeying.isOfPulumi) {
      notes.push(
        `Certificate ${rekeying.namespace}/${rekeying.name} must have privateKey.rotationPolicy: Never when the update needs its CA`,
      );
      continue;
    }
    const other = `Or use ${keyName("tls.issuer")} without an issuerRef, whose CA keeps its key`;
    const problem = codedProblem("ETCD_CERTIFICATE_UNUSABLE", path, ref.name, rule, `${fix}. ${other}`);
    refuse([{ ...problem, path: `${path}.name` }]);
  }
  return { notes };
}

/** The CA of `tls.issuer` keeps its key, but that of its parent may not. */
function outsideIssuers(spec: EtcdSpec): NamedIssuer[] {
  const { issuer, issuerRef } = spec.tls ?? {};
  if (!issuer) return distinctIssuers(spec);
  const others = distinctIssuers(spec).filter(({ ref }) => !same(ref, issuerRef));
  return issuer.issuerRef ? [{ path: "etcd:tls.issuer.issuerRef", ref: issuer.issuerRef }, ...others] : others;
}

/** Whether the members trust the CA, and not just because the config lists it for the clients of others. */
async function dependsOn(planning: Planning<KubePorts>, anchor: string): Promise<boolean> {
  const { cluster } = planning;
  const isIn = (cas: string): boolean => refusedCas(anchor, cas, cluster.ports.clock.now()).length === 0;
  return isIn((await planning.live()).bundle?.pem ?? "") && !isIn((await readTrustedCas(cluster)).join("\n"));
}
