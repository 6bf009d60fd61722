import { heldSecretName, samePem, terms } from "../../config";
import { caFileOf, lackingCas, withCas } from "../applications";
import { FatalError, type NamedCluster, platformPorts, readBundle } from "../cluster";
import type { KubePorts, LeafSecret } from "../ports";
import { chainFault } from "../x509";
import { isForClient } from "./release";

/**
 * Writes a certificate from the cluster's own CA. Throws `FatalError` if the members do not trust that CA yet, as after
 * `pulumi up --target`: a member that served this certificate would lose its connections.
 */
export async function writeOwnLeaf(cluster: NamedCluster<KubePorts>, leaf: LeafSecret): Promise<void> {
  const bundle = (await readBundle(cluster)) ?? "";
  // The program itself has requested the right purposes.
  const fault = chainFault(leaf.material.certificate, bundle, { now: cluster.ports.clock.now(), purposes: [] });
  if (fault) {
    const why = fault.unknown
      ? `the members do not trust the certificate's CA yet. Run ${terms().wholeUpdate}`
      : `the members would refuse it: ${fault.why}`;
    throw new FatalError(
      fault.unknown ? "ETCD_PARTIAL_UPDATE" : "ETCD_CERTIFICATE_UNUSABLE",
      `Secret ${cluster.spec.namespace}/${leaf.secretName} was not written: ${why}`,
    );
  }
  await platformPorts(cluster.ports).certificates.writeLeaf(cluster.spec, await withServedCa(cluster, leaf, bundle));
}

/** While members keep their old server certificate, a client gets the old CA in the same write as its new certificate. */
export async function withServedCa(
  { ports, spec }: NamedCluster<KubePorts>,
  leaf: LeafSecret,
  bundle: string,
): Promise<LeafSecret> {
  if (!isForClient(spec, leaf.madeFor)) return leaf;
  const held = await ports.kube.secretMaterial(spec.namespace, heldSecretName(spec));
  if (!held) return leaf;
  const own = leaf.material.ca ?? "";
  const { pem, annotations } = withCas(own, lackingCas(own, [held.certificate], bundle), ports.clock.now());
  return { ...leaf, material: { ...leaf.material, ca: pem }, annotations };
}

/** Whether the Secret is missing or has other content, apart from the CAs that an update has added. */
export async function differs({ ports, spec }: NamedCluster<KubePorts>, { secretName, material }: LeafSecret) {
  // Not `secretMaterial`, which would hide what else ca.crt contains.
  const live = await ports.kube.get("v1", "Secret", spec.namespace, secretName);
  const data = (live?.data ?? {}) as Record<string, string>;
  const has = (name: string, pem = ""): boolean => samePem(Buffer.from(data[name] ?? "", "base64").toString(), pem);
  return !(
    has("tls.crt", material.certificate) &&
    has("tls.key", material.key) &&
    samePem(caFileOf(live).own, material.ca ?? "")
  );
}
