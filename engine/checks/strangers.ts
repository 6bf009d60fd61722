import { type Admitted, type EtcdSpec, ownCertificates, sharedCaOf, strangerProblems, withoutCode } from "../../config";
import { allowedNamesOf } from "../../manifests";
import { type KubeCluster, refuse } from "../cluster";
import { tolerate } from "../ports";

/**
 * Throws `Refusal` if a CA signs for others, and the config must say whether they are admitted. The members decide
 * rather than the state, which may be lost. `previous`: the spec of the last update, if it is known.
 */
export async function assertNoStrangers({
  cluster,
  previous,
}: {
  cluster: KubeCluster;
  previous?: EtcdSpec;
}): Promise<void> {
  const { spec } = cluster;
  if (!spec.tls) return;
  const [sharedCa, previousCa] = [sharedCaOf(spec.tls) ?? (await externalIssuer(cluster)), sharedCaOf(previous?.tls)];
  if (!sharedCa && !previousCa) return;
  const workload = await cluster.workload();
  const names = workload ? allowedNamesOf(workload.templateAnnotations) : previous?.tls?.client.allowedNames;
  const before: Admitted | undefined = (workload ?? previous) && { names, sharedCa: previousCa };
  refuse(strangerProblems(spec, sharedCa, before).map(withoutCode));
}

/** An Issuer whose CA is outside of the namespace, such as Vault. Other checks report one that cannot be read. */
async function externalIssuer({ ports, spec }: KubeCluster): Promise<string | undefined> {
  const isOpen = spec.defaulted?.includes("allowedNames") || !spec.tls?.peer;
  if (!isOpen) return undefined;
  const own = spec.tls?.issuer && spec.tls.issuerRef?.name;
  const names = new Set(ownCertificates(spec.tls).flatMap(({ issuerRef }) => issuerRef?.name ?? []));
  const found = [...names]
    .filter((name) => name !== own)
    .map(async (name) => {
      const issuer = await ports.kube
        .issuer("Issuer", spec.namespace, name, "cert-manager.io")
        .catch(tolerate("forbidden", "not-found"));
      return issuer && !["ca", "selfSigned"].includes(issuer.type) ? [`Issuer ${name} (${issuer.type})`] : [];
    });
  return (await Promise.all(found)).flat()[0];
}
