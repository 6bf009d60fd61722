import type { ClientCredentials } from "./etcd";
import type { SecretMaterial } from "./platform";

export interface HandshakeFault {
  /** Whose certificate is to blame. */
  of: "server" | "client";
  /** In the words of the TLS library. */
  why: string;
}

/** The TLS library with which the engine connects to members. Its rules are not those of etcd. */
export interface TlsPort {
  /**
   * Connects to a server in this process. Host names are not compared, and the server accepts every client: that is judged
   * by etcd's rules. Without a server, the credentials are only loaded.
   */
  tryHandshake(server: SecretMaterial | undefined, client: ClientCredentials): Promise<HandshakeFault | undefined>;
}
