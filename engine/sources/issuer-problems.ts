import { type CodedProblem, type IssuerRef, keyName, missingProblem, pathName, terms } from "../../config";
import { CERT_MANAGER } from "../../manifests";
import { notReady } from "../certificates";
import type { KubeCluster } from "../cluster";
import { type KubePorts, type LiveIssuer, tolerate } from "../ports";
import { distinctIssuers, type NamedIssuer } from "./issuers";

/**
 * Checks that cert-manager is installed, and that the issuers of the spec exist and can issue. Returns all problems.
 */
export async function issuerProblems(cluster: KubeCluster): Promise<CodedProblem[]> {
  const { spec } = cluster;
  if (!(await cluster.ports.kube.serves(CERT_MANAGER, "Certificate"))) {
    const { issuer, issuerRef } = spec.tls ?? {};
    return [issuer ? noCertManager("tls.issuer") : noCertManager("tls.issuerRef", issuerRef?.name)];
  }
  // The update creates this issuer itself: see own-issuer.ts.
  if (spec.tls?.issuer) return [];
  const problems = await Promise.all(distinctIssuers(spec).map((found) => checkIssuer(cluster, found)));
  return problems.flat();
}

export function noCertManager(path: string, value?: string): CodedProblem {
  const rule = "the cluster does not serve cert-manager.io/v1: cert-manager is not installed";
  const fix = `Install cert-manager with its CRDs, use ${keyName("tls.ca")} instead, or remove ${keyName("tls")}`;
  return missingProblem(path, value, rule, fix);
}

export async function checkIssuer(cluster: KubeCluster, { path, ref }: NamedIssuer): Promise<CodedProblem[]> {
  const { spec } = cluster;
  if (ref.apiGroup !== "cert-manager.io") return [];
  const issuer = await cluster.ports.kube.issuer(ref.kind, spec.namespace, ref.name, ref.apiGroup);
  const label = ref.kind === "Issuer" ? `Issuer ${spec.namespace}/${ref.name}` : `ClusterIssuer ${ref.name}`;
  if (!issuer) return [await missingIssuer(cluster, path, ref, label)];
  const rule = unusable(issuer, label, (spec.tls?.trustedCAs ?? []).length > 0);
  if (!rule) return [];
  return [
    {
      code: rule.missing ? "ETCD_CERTIFICATE_NOT_ISSUED" : "ETCD_CERTIFICATE_UNUSABLE",
      path: `${path}.name`,
      value: ref.name,
      ...rule,
    },
  ];
}

async function missingIssuer(
  { ports, spec }: KubeCluster,
  path: string,
  ref: IssuerRef,
  label: string,
): Promise<CodedProblem> {
  const otherKind = ref.kind === "Issuer" ? "ClusterIssuer" : "Issuer";
  const other = await ports.kube
    .issuer(otherKind, spec.namespace, ref.name, ref.apiGroup)
    .catch(tolerate("forbidden", "not-found"));
  if (other) {
    return {
      code: "ETCD_PREREQUISITE_MISSING",
      path: `${path}.kind`,
      value: ref.kind,
      rule: `${label} does not exist, but there is ${otherKind === "Issuer" ? "an Issuer" : "a ClusterIssuer"} of that name`,
      fix: `Set ${pathName(path)}.kind to ${otherKind}`,
    };
  }
  const elsewhere = ref.kind === "Issuer" ? await issuerNamespaces(ports, ref.name) : [];
  return {
    code: "ETCD_PREREQUISITE_MISSING",
    path: `${path}.name`,
    value: ref.name,
    rule: elsewhere.length
      ? `${label} does not exist; an Issuer of that name is in namespace ${elsewhere.join(", ")}, where certificates of ${spec.namespace} cannot use it`
      : `${label} does not exist`,
    fix: elsewhere.length
      ? "Create the Issuer in the cluster's own namespace, or use a ClusterIssuer"
      : ["Create it first (cert-manager would wait for it forever), or name another issuer", terms().dependsOn ?? []]
          .flat()
          .join(". "),
    missing: true,
  };
}

/**
 * Namespaces with an Issuer of this name, as a hint for the error. Without permission to read other namespaces, there
 * is no hint.
 */
async function issuerNamespaces(ports: KubePorts, name: string): Promise<string[]> {
  const all =
    (await ports.kube.list("cert-manager.io/v1", "Issuer", undefined).catch(tolerate("forbidden", "not-found"))) ?? [];
  return all.flatMap((issuer) => (issuer.metadata.name === name ? [issuer.metadata.namespace ?? ""] : []));
}

function unusable(
  issuer: LiveIssuer,
  label: string,
  hasTrustedCas: boolean,
): Pick<CodedProblem, "rule" | "fix" | "missing"> | undefined {
  if (issuer.type === "selfSigned") {
    return {
      rule: `${label} is self-signed: each certificate would be its own CA, and no member would trust another`,
      fix: "Use it to issue a CA certificate, and for etcd a CA issuer with that certificate's Secret",
    };
  }
  if (issuer.type === "acme" && !hasTrustedCas) {
    return {
      rule: `${label} is an ACME issuer: it returns no CA, so nobody could verify its certificates`,
      fix: `Add the CAs with which it signs to ${keyName("tls.trustedCAs")}, or use a CA, Vault or other private issuer`,
    };
  }
  if (issuer.ready) return undefined;
  return {
    rule: notReady(label, issuer),
    fix: "Look at the conditions in its status, and fix it first",
    missing: true,
  };
}
