import type { ICertificate } from "@kubernetes-models/cert-manager/cert-manager.io/v1";
import {
  certificateName,
  type EtcdSpec,
  type IssuerRef,
  type LeafSpec,
  ownCertificates,
  revocableLeaves,
  type SubjectSpec,
  secretMetadata,
} from "../config";
import { FOR_PULUMI } from "./annotations";
import { labels } from "./labels";
import { synthesize } from "./synthesize";
import type { KubeObject } from "./types";

export const CERT_MANAGER = "cert-manager.io/v1";

/** cert-manager keeps this many requests of a client, so that an update can revoke the renewals that it has not seen. */
const HISTORY = 100;

type Fields = NonNullable<ICertificate["spec"]>;

/**
 * A cert-manager Certificate. It sets every field of `spec`, because cert-manager's defaults may change. It has no labels of
 * its own: `pulumi preview --diff` prints whole Certificates, and the Secret has the labels.
 */
export function renderCertificate(spec: EtcdSpec, certificate: LeafSpec): KubeObject {
  return synthesize(spec, certificate.alias, {
    apiVersion: CERT_MANAGER,
    kind: "Certificate",
    metadata: {
      name: certificateName(spec, certificate.alias),
      namespace: spec.namespace,
      // The engine restores an edited or deleted Certificate with the same manifest, and waits for it itself.
      annotations: FOR_PULUMI,
    },
    spec: certificateSpec(spec, certificate),
  });
}

/** One of `renderCertificates`. Rendering all to find one would take minutes for a hundred clients. */
export function renderCertificateNamed(spec: EtcdSpec, name: string): KubeObject | undefined {
  const found = ownCertificates(spec.tls).find(({ alias }) => certificateName(spec, alias) === name);
  return found?.issuerRef && renderCertificate(spec, found);
}

/** The Certificates in the order of the spec; none if cert-manager does not issue the certificates. */
export function renderCertificates(spec: EtcdSpec): KubeObject[] {
  const issued = ownCertificates(spec.tls).filter(({ issuerRef }) => issuerRef !== undefined);
  return issued.map((certificate) => renderCertificate(spec, certificate));
}

function certificateSpec(spec: EtcdSpec, certificate: LeafSpec): Fields {
  const { issuerRef } = certificate;
  if (!issuerRef) throw new Error(`${spec.name}: the ${certificate.alias} certificate has no issuerRef`);
  const added = secretMetadata(spec.tls, certificate.alias);
  return {
    secretName: certificate.secretName,
    secretTemplate: { ...added, labels: { ...added?.labels, ...labels(spec, "certificate") } },
    issuerRef: reference(issuerRef),
    commonName: certificate.commonName || undefined,
    subject: subjectField(certificate.subject),
    duration: certificate.duration,
    renewBefore: certificate.renewBefore,
    dnsNames: unlessEmpty(certificate.dnsNames),
    ipAddresses: unlessEmpty(certificate.ipAddresses),
    uris: unlessEmpty(certificate.uris),
    emailAddresses: unlessEmpty(certificate.emailAddresses),
    privateKey: certificate.privateKey,
    // Validated by the config schema.
    usages: certificate.usages as Fields["usages"],
    revisionHistoryLimit: revocableLeaves(spec.tls).some(({ alias }) => alias === certificate.alias)
      ? HISTORY
      : undefined,
  };
}

export function reference({ apiGroup, kind, name }: IssuerRef): { group: string; kind: string; name: string } {
  return { group: apiGroup, kind, name };
}

export function subjectField(subject: SubjectSpec): SubjectSpec | undefined {
  return Object.keys(subject).length > 0 ? subject : undefined;
}

function unlessEmpty(values: string[]): string[] | undefined {
  return values.length > 0 ? values : undefined;
}
