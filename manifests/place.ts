import { headlessServiceName, type Identity } from "../config";
import { CRL_FILE } from "./revocations";
import { TRUST_BUNDLE_KEY } from "./trust-bundle";

/** Mount point of the data volume. */
export const VOLUME_PATH = "/var/lib/etcd";
/**
 * etcd requires mode 0700 for its data directory. A mount point may have another mode, so etcd creates a subdirectory.
 */
export const DATA_PATH = `${VOLUME_PATH}/data`;

/** Mount points of the certificates, the same as KubeDB's. */
export const SERVER_PATH = "/var/run/etcd/tls/server";
export const PEER_PATH = "/var/run/etcd/tls/peer";
/**
 * Mount point of the trust bundle. The `ca.crt` of a certificate's Secret is not enough: after a CA rotation it has
 * only the new CA.
 */
export const TRUST_PATH = "/var/run/etcd/tls/ca";
export const REVOCATIONS_PATH = "/var/run/etcd/tls/revocations";

/** Mount points of the pods that take snapshots. */
export const CLIENT_PATH = "/var/run/etcd/tls/client";
export const SNAPSHOTS_PATH = "/snapshots";

/** Names, addresses and paths in a member's flags, which depend on where the member runs. */
export interface MemberPlace {
  name: string;
  /** Host in the URLs that the member advertises. */
  host: string;
  /** Host in the URLs for clients, if it differs. */
  clientHost?: string;
  /** Hosts in the URLs on which the member listens. `plaintext`: a host that serves plaintext on every stage. */
  listen: { client: string[]; peer: string; metrics: string; plaintext?: string };
  dataDir: string;
  /** Directory with the server certificate, as `tls.crt` and `tls.key`. */
  server: string;
  /** Directory with the peer certificate. */
  peer: string;
  /** File with the CA certificates that the member accepts. */
  trustFile: string;
  /** File with the certificates that it refuses. */
  crlFile: string;
}

/** A member in a pod. The kubelet replaces `$(POD_NAME)`. */
export function podPlace(spec: Identity): MemberPlace {
  const all = "0.0.0.0";
  return {
    name: "$(POD_NAME)",
    host: `$(POD_NAME).${headlessServiceName(spec)}.${spec.namespace}.svc.${spec.clusterDomain}`,
    listen: { client: [all], peer: all, metrics: all },
    dataDir: DATA_PATH,
    server: SERVER_PATH,
    peer: PEER_PATH,
    trustFile: `${TRUST_PATH}/${TRUST_BUNDLE_KEY}`,
    crlFile: `${REVOCATIONS_PATH}/${CRL_FILE}`,
  };
}
