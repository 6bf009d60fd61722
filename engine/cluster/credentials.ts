import { certificateOf, trustBundleName } from "../../config";
import { type MemberTls, TLS_SETTINGS } from "../../manifests";
import { type ClientCredentials, Failure, type LiveWorkload, type SecretMaterial } from "../ports";
import { certificatesOf, chainsTo, orderedFor } from "../x509";
import { platformPorts } from "./platform-ports";
import { type NamedCluster, readBundle, readDeletedBundle } from "./trust-bundle";

/**
 * Reads the credentials for calls to the members. `trusted`: the CAs to trust, as PEM. Defaults to the cluster's trust
 * bundle.
 */
export async function readCredentials(
  cluster: NamedCluster,
  tls: MemberTls | undefined,
  trusted: string | undefined,
): Promise<ClientCredentials> {
  const { namespace, name } = cluster.spec;
  const secretName = certificateOf(tls, "client")?.secretName;
  if (!secretName)
    throw new Failure("no-answer", `${namespace}/${name}: members serve TLS, but no client certificate is known`);
  const [live, ...found] = await Promise.all([
    trusted ?? readBundle(cluster),
    ...secretsShown(tls).map((each) => platformPorts(cluster.ports).certificates.leaf(cluster.spec, each)),
  ]);
  const bundle = live ?? (await readDeletedBundle(cluster, tls));
  const material = usableMaterial(cluster, found, bundle);
  if (!material) {
    throw new Failure(
      "no-answer",
      `Secret ${namespace}/${secretName} (the client certificate) is missing; without it, the update cannot connect to etcd. Restore the Secret or its Certificate`,
      { code: "ETCD_CHANGED_EXTERNALLY" },
    );
  }
  if (!bundle) {
    throw new Failure(
      "no-answer",
      `ConfigMap ${namespace}/${trustBundleName(cluster.spec)} with the trusted CAs is missing`,
      { code: "ETCD_CHANGED_EXTERNALLY" },
    );
  }
  const server = found.at(-1);
  const caBundle = orderedFor(server?.certificate ?? "", bundle);
  return { caBundle, certificate: material.certificate, key: material.key };
}

/** The Secrets whose certificates a call may present, in order of preference. */
export function secretsShown(tls: MemberTls | undefined): string[] {
  return (["client", "peer", "server"] as const).flatMap((alias) => certificateOf(tls, alias)?.secretName ?? []);
}

/** The clientAuth and anyExtendedKeyUsage object identifiers. */
const CLIENT_USAGES = ["1.3.6.1.5.5.7.3.2", "2.5.29.37.0"];

/**
 * The client certificate. If it is missing or expired, or its CA is no longer trusted, falls back to one of the
 * members' own certificates, which members also accept from clients.
 */
function usableMaterial(
  { ports }: NamedCluster,
  found: (SecretMaterial | undefined)[],
  bundle = "",
): SecretMaterial | undefined {
  const existing = found.filter((material) => material !== undefined);
  const valid = existing.filter(({ certificate }) => {
    const [leaf] = certificatesOf(certificate);
    const isForClients = leaf?.keyUsage?.some((usage) => CLIENT_USAGES.includes(usage)) ?? true;
    return leaf !== undefined && isForClients && leaf.validToDate.getTime() > ports.clock.now();
  });
  return valid.find(({ certificate }) => chainsTo(certificate, bundle)) ?? valid[0] ?? existing[0];
}

/** TLS settings with which a workload was rendered. The engine stores them in an annotation. */
export function tlsOf({ annotations }: LiveWorkload): MemberTls | undefined {
  const text = annotations[TLS_SETTINGS];
  return text ? (JSON.parse(text) as MemberTls) : undefined;
}
