import type { ClientCredentials } from "./etcd";
import type { SecretMaterial } from "./platform";

export interface HandshakeFault {
  /** Whose certificate is at fault. */
  of: "server" | "client";
  /** The TLS library's message. */
  why: string;
}

/** The TLS library that the engine uses to connect to members. Its rules differ from etcd's. */
export interface TlsPort {
  /**
   * Connects to an in-process server. Host names are not verified, and the server accepts every client, because those
   * checks follow etcd's rules instead. Without `server`, only loads the credentials.
   */
  tryHandshake(server: SecretMaterial | undefined, client: ClientCredentials): Promise<HandshakeFault | undefined>;
}
