import { createSecureContext, type SecureContext } from "node:tls";
import type { ClientCredentials } from "../../ports";

/**
 * The TLS settings of every connection to a member. As in etcd, each CA of the bundle is an anchor, also an intermediate.
 *
 * @throws OpenSSL's error if it cannot use the certificate or the key.
 */
export function clientContext(credentials: ClientCredentials | undefined): SecureContext {
  return createSecureContext({
    ca: credentials?.caBundle,
    cert: credentials?.certificate,
    key: credentials?.key,
    allowPartialTrustChain: credentials !== undefined,
  });
}
