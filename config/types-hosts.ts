/** Where and how the members run on hosts. Part of the spec, because each member's unit file depends on it. */
export interface HostsSpec {
  /** One host per member, in the order of the members' ordinals. */
  members: HostSpec[];
  /** Path of the etcd binary on the hosts. */
  binary: string;
  /** etcd's data directory. Cannot be changed on a running cluster. */
  dataDir: string;
  /** Directory for the certificates and the engine's own files. Cannot be changed on a running cluster. */
  configDir: string;
  /** Name of the systemd unit, without its suffix. Cannot be changed on a running cluster. */
  service: string;
  /** System user (and group) that etcd runs as; created if missing. */
  user: string;
  /** Whether members with TLS also serve plaintext on 127.0.0.1. */
  plaintextOnLoopback?: true | undefined;
}

export interface HostSpec {
  /** Name of the member in etcd. If it is a DNS name, it is verified in the member's certificates. */
  name: string;
  /** IP address or DNS name that peers connect to. */
  address: string;
  /** IP address that etcd listens on; `0.0.0.0` and `::` mean all addresses. */
  listenAddress: string;
  /** IP address or DNS name that clients connect to. Absent: `address`. */
  clientAddress?: string | undefined;
  /** IP addresses that etcd listens on for clients. Absent: `listenAddress`. */
  clientListenAddresses?: string[] | undefined;
}

/**
 * How to reach the hosts. Not part of the spec: nothing on the hosts depends on it. Holds key paths, never the keys.
 */
export interface HostsAccess {
  hosts: HostAccess[];
  /** The machines from the previous update that are no longer in `hosts`. */
  former?: (HostAccess & { place: HostSpec })[];
  /** An etcd binary on this machine that is copied to the hosts. Absent: the hosts have a binary already. */
  upload?: { file: string; sha256: string };
  /** Whether to adopt members that were set up by other means, or the owner to adopt them from. */
  adopt?: boolean | string;
  /** The names of the differences that an adoption may make. */
  acceptChanges?: string[];
  protect?: boolean;
  /** Accepts that all hosts have lost their data. */
  discardData?: string;
}

export interface HostAccess extends SshAccess {
  /** Name of the member on this host. */
  name: string;
  /** SSH server through which the host is reached. Absent: directly. */
  jumpHost?: SshAccess;
  /** Whether the machine is permanently gone. */
  gone?: boolean;
}

/** How to log in to an SSH server. */
export interface SshAccess {
  /** IP address or DNS name for SSH. */
  host: string;
  port: number;
  user: string;
  /** Path of an OpenSSH private key without a passphrase. Absent: the agent of `SSH_AUTH_SOCK`. */
  privateKeyFile?: string;
  /** The host's key: `SHA256:...`, or a public key as `ssh-keyscan` prints it (`ssh-ed25519 AAAA...`). */
  hostKey?: string;
  /** Path of a known_hosts file with the host's key; used if `hostKey` is absent. */
  knownHosts?: string;
}
