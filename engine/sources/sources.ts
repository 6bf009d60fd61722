import { isDeepStrictEqual } from "node:util";
import { certificateOf, certificateSource, type EtcdSpec } from "../../config";
import { assertCertificates } from "../certificates";
import { readBundle } from "../cluster";
import { withTrusted } from "../x509";
import { certManagerPermissions, permissionsOn } from "./cert-manager-permissions";
import { checkGivenSecrets, givenCas } from "./given-secrets";
import { blockingIssuerProblems } from "./issuer-outage";
import { issuersOf } from "./issuers";
import type { CertificateSource } from "./source";
import { previewCertificates, syncCertificates } from "./sync";

/** Clusters without TLS. */
const none: CertificateSource = {
  permissions: () => [],
  problems: async () => [],
  cas: async () => [],
  preview: async () => [],
  sync: async () => false,
};

/** cert-manager issues and renews the certificates. */
const issuer: CertificateSource = {
  permissions: (spec) => [
    ...permissionsOn("", "secrets", ["get", "list", "delete"], spec.namespace),
    ...certManagerPermissions(spec),
  ],
  problems: blockingIssuerProblems,
  async cas(cluster, _ca, lookUp) {
    const cas: string[] = [];
    for (const ref of issuersOf(cluster.spec)) {
      const ca = await lookUp(ref, cluster);
      if (ca === undefined) return undefined;
      if (isDeepStrictEqual(ref, certificateOf(cluster.spec.tls, "server")?.issuerRef)) cas.unshift(ca);
      else cas.push(ca);
    }
    const bundle = await readBundle(cluster);
    return cas.map((ca) => withTrusted(ca, bundle, cluster.ports.clock.now()));
  },
  preview: previewCertificates,
  sync: syncCertificates,
};

/** Pulumi writes the Secrets itself. The engine only checks that they exist and that their CA stays trusted. */
const written: Pick<CertificateSource, "permissions" | "preview" | "sync"> = {
  permissions: (spec) => permissionsOn("", "secrets", ["get", "list", "delete", "create", "patch"], spec.namespace),
  preview: async () => [],
  async sync(cluster, { finalCas }, journal) {
    await assertCertificates(cluster, finalCas);
    journal.condition("CertificateSynced", "every certificate exists");
    return false;
  },
};

/** The program creates the cluster's own CA and the certificates. */
const ownCa: CertificateSource = {
  ...written,
  problems: async () => [],
  cas: async (_cluster, ca) => (ca === undefined ? undefined : [ca]),
};

/** Copies of Secrets that somebody else maintains. */
const givenSecrets: CertificateSource = {
  ...written,
  problems: checkGivenSecrets,
  cas: givenCas,
};

const SOURCES = { issuer, ca: ownCa, secrets: givenSecrets };

export function sourceOf({ tls }: EtcdSpec): CertificateSource {
  return tls ? SOURCES[certificateSource(tls)] : none;
}
