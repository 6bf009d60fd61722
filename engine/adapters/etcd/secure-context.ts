import { X509Certificate } from "node:crypto";
import { createSecureContext, type SecureContext } from "node:tls";
import { remembered } from "../../../config";
import type { ClientCredentials } from "../../ports";

/**
 * The TLS settings of every connection to a member. As in etcd, every CA in the bundle is a trust anchor, even an
 * intermediate.
 *
 * @throws OpenSSL's error if it cannot use the certificate or the key.
 */
export function clientContext(credentials: ClientCredentials | undefined): SecureContext {
  return createSecureContext({
    ca: credentials && unexpired(credentials.caBundle),
    cert: credentials?.certificate,
    key: credentials?.key,
    allowPartialTrustChain: credentials !== undefined,
  });
}

/**
 * Drops expired CAs, because OpenSSL prefers an expired CA in the bundle to the renewed one that a member sends. If all
 * have expired, keeps them so that the error reports the expiry.
 */
function unexpired(bundle: string): string {
  const blocks = bundle.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];
  return blocks.filter((block) => endOf(block) >= Date.now()).join("\n") || bundle;
}

const endOf = remembered(String, (block: string): number => {
  try {
    return new X509Certificate(block).validToDate.getTime();
  } catch {
    // An update must be able to replace a damaged certificate in the bundle.
    return 0;
  }
});
