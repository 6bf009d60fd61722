import { type CodedProblem, codedProblem, type IssuerSpec } from "../../config";
import { CERT_MANAGER, fullName, type KubeObject } from "../../manifests";
import type { KubePorts } from "../ports";

/** `secretName`: the name of the Secret with its key, which is also that of the issuer. */
export type NamedIssuer = Pick<IssuerSpec, "kind" | "namespace"> & { secretName: string };

interface CertificateSpec {
  issuerRef?: { group?: string; kind?: string; name: string };
  secretTemplate?: { labels?: Record<string, string> };
}

/**
 * Reports a problem if etcd clusters still get their certificates from this issuer, because nobody can recreate its key.
 * `moving`: the `fullName` of each Certificate that the same update moves to another issuer.
 */
export async function issuerInUseProblems(
  { kube }: KubePorts,
  issuer: NamedIssuer,
  moving: string[] = [],
): Promise<CodedProblem[]> {
  const all = await kube.list(CERT_MANAGER, "Certificate", issuer.kind === "Issuer" ? issuer.namespace : undefined);
  const users = all
    .filter((certificate) => isOfEtcd(certificate, issuer))
    .map(fullName)
    .filter((name) => !moving.includes(name));
  if (users.length === 0) return [];
  const more = users.length > 3 ? ` and ${users.length - 3} more` : "";
  const rule = `this would delete the key of ${issuer.kind} ${issuer.secretName}, which still signs ${users.slice(0, 3).join(", ")}${more}`;
  const fix =
    "Keep this EtcdIssuer as it was, and declare a second one under another name. Remove the first when its clusters have moved, or are destroyed";
  return [codedProblem("ETCD_DELETION_BLOCKED", "name", issuer.secretName, rule, fix)];
}

function isOfEtcd({ metadata, spec }: KubeObject, { kind, secretName }: NamedIssuer): boolean {
  const { issuerRef: ref, secretTemplate } = spec as CertificateSpec;
  const isSigned =
    ref?.name === secretName && (ref.kind ?? "Issuer") === kind && CERT_MANAGER.startsWith(ref.group ?? "");
  return (
    isSigned &&
    !metadata.deletionTimestamp &&
    secretTemplate?.labels?.["app.kubernetes.io/managed-by"] === "pulumi-etcd"
  );
}
