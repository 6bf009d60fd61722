import type { ICertificate, IIssuer } from "@kubernetes-models/cert-manager/cert-manager.io/v1";
import { ApiObject } from "cdk8s";
import { Construct } from "constructs";
import { type IssuerSpec, issuerName, rootIssuerName } from "../config";
import { FOR_PULUMI } from "./annotations";
import { CERT_MANAGER, reference, subjectField } from "./certificate";
import { labels } from "./labels";

/** A CA issuer of cert-manager, the Certificate of its CA, and unless another issuer signs that, a self-signed Issuer. */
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
        // Members that trust the CA go on accepting its certificates after a renewal only if its key stays.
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
