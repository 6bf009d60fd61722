import { hash } from "node:crypto";
import { type EtcdSpec, trustBundleName } from "../config";
import { labels } from "./labels";
import { synthesize } from "./synthesize";
import type { KubeObject } from "./types";

/** Key of the ConfigMap with the certificates for clients. */
export const TRUST_BUNDLE_KEY = "ca.crt";

/**
 * Key of the ConfigMap with the certificates for members that started with this revision. This way, a member
 * whose container restarts reads the same certificates again, even if the bundle has changed.
 */
export function memberBundleKey(revision: string): string {
  return `members-${revision}.crt`;
}

/**
 * The CA certificates that members accept, in a ConfigMap that members and clients mount. `earlier`: keys of older
 * revisions that members may still need. Throws if `pem` has no certificate.
 */
export function renderTrustBundle(
  spec: Pick<EtcdSpec, "name" | "namespace" | "tls" | "commonMetadata">,
  pem: string,
  earlier = {},
): KubeObject {
  const certificates = normalizeTrust(pem);
  const added = spec.tls?.trustBundle;
  return synthesize(spec, "trust", {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: {
      name: trustBundleName(spec),
      namespace: spec.namespace,
      labels: { ...added?.labels, ...labels(spec, "trust-bundle") },
      annotations: added?.annotations,
    },
    data: {
      ...earlier,
      [TRUST_BUNDLE_KEY]: certificates,
      [memberBundleKey(trustRevision(pem))]: certificates,
    },
  });
}

/**
 * A short hash of a set of CA certificates. Order, duplicates, line lengths and comments in the PEM do not change it.
 *
 * Throws if there is no certificate: etcd would start with such a file, and reject every client.
 */
export function trustRevision(pem: string): string {
  return hash("sha256", trustedCertificates(pem).join("\n")).slice(0, 12);
}

/** The same set of certificates as PEM, without duplicates and in a fixed order. */
export function normalizeTrust(pem: string): string {
  return trustedCertificates(pem)
    .map(
      (base64) => `-----BEGIN CERTIFICATE-----\n${base64.match(/.{1,64}/g)!.join("\n")}\n-----END CERTIFICATE-----\n`,
    )
    .join("");
}

/**
 * The certificates in base64, sorted by their hash. They are not parsed, because an update must be able to replace an
 * unreadable certificate in the live bundle.
 */
function trustedCertificates(pem: string): string[] {
  const blocks = pem.matchAll(/-----BEGIN CERTIFICATE-----([\sA-Za-z0-9+/=]*)-----END CERTIFICATE-----/g);
  const bodies = new Set([...blocks].map((block) => block[1]!.replace(/\s+/g, "")).filter((body) => body !== ""));
  if (bodies.size === 0) {
    throw new Error("the trust bundle contains no certificate: members would refuse every peer and every client");
  }
  return [...bodies].sort((a, b) => (hash("sha256", a) < hash("sha256", b) ? -1 : 1));
}
