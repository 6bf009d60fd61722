import type { ICertificate, IIssuer } from "@kubernetes-models/cert-manager/cert-manager.io/v1";
import { type AddedMetadata, type IssuerSpec, issuerName, rootIssuerName } from "../config";
import { FOR_PULUMI, OWNER } from "./annotations";
import { CERT_MANAGER, reference, subjectField } from "./certificate";
import { labels } from "./labels";
import { withoutPruning } from "./not-pruned";
import { synthesize } from "./synthesize";
import type { KubeObject } from "./types";

/**
 * A self-signed Issuer unless another issuer signs the CA, the CA Certificate, and the cert-manager CA issuer, in
 * dependency order. None without an issuer.
 */
export function renderIssuer(issuer: IssuerSpec | undefined): KubeObject[] {
  if (!issuer) return [];
  const [name, root] = [issuerName(issuer), rootIssuerName(issuer)];
  const common = { labels: labels(issuer, "issuer"), annotations: FOR_PULUMI };
  const { namespace, kind, issuerRef } = issuer;
  const selfSigned = synthesize(issuer, "root", {
    apiVersion: CERT_MANAGER,
    kind: "Issuer",
    metadata: { name: root, namespace, ...common },
    spec: { selfSigned: {} } satisfies IIssuer["spec"],
  });
  const ca = synthesize(issuer, "ca", {
    apiVersion: CERT_MANAGER,
    kind: "Certificate",
    metadata: { name, namespace, ...common },
    spec: {
      isCA: true,
      commonName: issuer.commonName,
      subject: subjectField(issuer.subject),
      secretName: name,
      secretTemplate: { labels: common.labels },
      duration: issuer.duration,
      // Members that trust the CA keep accepting its certificates after a renewal only if its key is unchanged.
      privateKey: { ...issuer.privateKey, rotationPolicy: "Never" },
      issuerRef: issuerRef ? reference(issuerRef) : { kind: "Issuer", name: root },
    } satisfies ICertificate["spec"],
  });
  const signer = synthesize(issuer, "issuer", {
    apiVersion: CERT_MANAGER,
    kind,
    metadata: { name, ...(kind === "Issuer" && { namespace }), ...common },
    spec: { ca: { secretName: name } } satisfies IIssuer["spec"],
  });
  return issuerRef ? [ca, signer] : [selfSigned, ca, signer];
}

/** The issuer's objects as Pulumi declares them. A cluster's own issuer has no owner annotation. */
export function renderOwnedIssuer(issuer: IssuerSpec, stack: string | undefined): KubeObject[] {
  return renderIssuer(issuer).map(({ metadata, spec, ...object }) => {
    const { secretTemplate: key } = spec as { secretTemplate?: AddedMetadata };
    const annotations = withoutPruning({ ...metadata.annotations, ...(stack !== undefined && { [OWNER]: stack }) });
    const ofKey = key && { secretTemplate: { ...key, annotations: withoutPruning(key.annotations) } };
    return { ...object, metadata: { ...metadata, annotations }, spec: { ...(spec as object), ...ofKey } };
  }) as KubeObject[];
}
