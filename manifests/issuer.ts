import type { ICertificate, IIssuer } from "@kubernetes-models/cert-manager/cert-manager.io/v1";
import { ApiObject } from "cdk8s";
import { Construct } from "constructs";
import { type IssuerSpec, issuerName, rootIssuerName } from "../config";
import { FOR_PULUMI } from "./annotations";
import { CERT_MANAGER, reference, subjectField } from "./certificate";
import { labels } from "./labels";

/** A cert-manager CA issuer, its CA Certificate, and a self-signed Issuer unless another issuer signs the CA. */
export class CaIssuer extends Construct {
  constructor(scope: Construct, id: string, issuer: IssuerSpec) {
    super(scope, id);
    const [name, root] = [issuerName(issuer), rootIssuerName(issuer)];
    const common = { labels: labels(issuer, "issuer"), annotations: FOR_PULUMI };
    const { namespace, kind, issuerRef } = issuer;
    if (!issuerRef) {
      new ApiObject(this, "root", {
        apiVersion: CERT_MANAGER,
        kind: "Issuer",
        metadata: { name: root, namespace, ...common },
        spec: { selfSigned: {} } satisfies IIssuer["spec"],
      });
    }
    new ApiObject(this, "ca", {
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
    new ApiObject(this, "issuer", {
      apiVersion: CERT_MANAGER,
      kind,
      metadata: { name, ...(kind === "Issuer" && { namespace }), ...common },
      spec: { ca: { secretName: name } } satisfies IIssuer["spec"],
    });
  }
}
