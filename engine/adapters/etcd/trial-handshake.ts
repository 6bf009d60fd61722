import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { duplexPair } from "node:stream";
import { connect, createSecureContext, type SecureContext, TLSSocket } from "node:tls";
import type { SecretMaterial, TlsPort } from "../../ports";
import { clientContext } from "./secure-context";

const DEADLINE_MS = 30_000;

export const nodeTls: TlsPort = {
  async tryHandshake(server, client) {
    let context: SecureContext | undefined;
    try {
      context = clientContext(client);
      if (server) await shakeHands(server, context);
      return undefined;
    } catch (error) {
      const { code, reason, message } = error as Error & { code?: string; reason?: string };
      if (code === "CERT_NOT_YET_VALID" && server && isJustIssued(server)) return undefined;
      // After a semicolon, Node.js suggests using the system CAs, which members do not use.
      return { of: context ? "server" : "client", why: reason ?? message.split(";")[0]! };
    }
  },
};

async function shakeHands({ certificate: cert, key }: SecretMaterial, secureContext: SecureContext): Promise<void> {
  // Like etcd, the server presents whatever it is given, and adds nothing to the chain.
  const serving = createSecureContext({ cert, key, ca: [], ciphers: "DEFAULT:@SECLEVEL=0" });
  const [near, far] = duplexPair();
  const server = new TLSSocket(far, { isServer: true, secureContext: serving });
  const client = connect({
    socket: near,
    secureContext,
    rejectUnauthorized: true,
    checkServerIdentity: () => undefined,
  });
  server.on("error", (error: Error) => client.destroy(error));
  try {
    await once(client, "secureConnect", { signal: AbortSignal.timeout(DEADLINE_MS) });
  } finally {
    client.destroy();
    server.destroy();
  }
}

/** The issuer's clock may be ahead of this machine's. The engine checks validity against the cluster's clock. */
function isJustIssued({ certificate }: SecretMaterial): boolean {
  return new X509Certificate(certificate).validFromDate.getTime() > Date.now() - DEADLINE_MS;
}
