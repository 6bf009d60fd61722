import * as z from "zod";
import { type Check, flag, list, section, text, wholeNumber } from "../fields";
import { canonicalIp, isDnsSubdomain, isSystemUser } from "../formats";
import { containsPrivateKey } from "../pem";
import { backup as clusterBackup } from "./backup";
import { application } from "./certificate";
import { clusterConfig, REPLACED, rolloutFields } from "./cluster";
import { DEFAULT_CLIENT, DEFAULT_VERSION } from "./constants";
import { COMMON_LINES, defaultsKey } from "./defaults";
import { CERTIFICATES, tls as clusterTls } from "./tls";

/** etcd parses its list of members like the query of a URL. A slash begins the token in `rollout.replace`. */
const MEMBER_NAME: Check<string> = {
  test: (v) => v !== "" && v === v.trim() && !/[\p{Cc},=&;+%/]/u.test(v),
  rule: "must be one line without any of `, = & ; + % /`, and without spaces at its ends",
  fix: "Write a name such as `etcd-0` or `etcd-1.example.org`",
};

const ADDRESS: Check<string> = {
  test: (v) => canonicalIp(v) !== undefined || isDnsSubdomain(v),
  rule: "must be an IP address or a DNS name",
  fix: "Write the address that the other hosts connect to, such as `10.240.0.10`",
};

const LISTEN_ADDRESS: Check<string> = {
  test: (v) => canonicalIp(v) !== undefined,
  rule: "must be an IP address, because etcd cannot listen on a DNS name",
  fix: "Write an address of the host, or `0.0.0.0` for all",
};

const LISTENERS: Check<unknown[]> = {
  test: (v) => v.length === 1 || (v.length > 1 && !v.some((each) => each === "0.0.0.0" || each === "::")),
  rule: "must have at least one address, and none beside `0.0.0.0` or `::`",
  fix: "List addresses of the host, or only `0.0.0.0` for all",
};

const FOLDER: Check<string> = {
  test: (v) => /^(\/[A-Za-z0-9_][A-Za-z0-9._+@-]*)+$/.test(v),
  rule: "must be an absolute path of letters, digits and `. _ + @ -`",
  fix: "Write a path such as `/var/lib/etcd`",
};

const LOCAL_PATH: Check<string> = {
  test: (v) => v.trim() !== "" && !/PRIVATE KEY/.test(v) && !containsPrivateKey(v),
  rule: "must be the path of a file, not its content",
  fix: "Write a path such as `~/.ssh/id_ed25519`. The file is read when needed, and never stored",
};

const UNIT: Check<string> = {
  test: (v) => /^[A-Za-z0-9_][A-Za-z0-9_-]{0,63}$/.test(v),
  rule: "must be the name of a systemd unit, without its suffix",
  fix: "Write a name such as `etcd`",
};

const SYSTEM_USER: Check<string> = {
  test: isSystemUser,
  rule: "must be a user name",
  fix: "Write a name such as `etcd`",
};

const PORT: Check<number> = {
  test: (v) => v >= 1 && v <= 65535,
  rule: "must be a port, 1 to 65535",
  fix: "Leave it out to use port 22",
};

const HOST_KEY: Check<string> = {
  test: (v) =>
    /^SHA256:[A-Za-z0-9+/]{43}=?$/.test(v) || /^(ssh|ecdsa)-[a-z0-9-]+ AAAA[A-Za-z0-9+/]+=*( .*)?\n?$/.test(v),
  rule: "must be a fingerprint (`SHA256:...`) or a public key (`ssh-ed25519 AAAA...`)",
  fix: "Run `ssh-keygen -lf /etc/ssh/ssh_host_ed25519_key.pub` on the host and copy the fingerprint",
};

const SHA256: Check<string> = {
  test: (v) => /^[0-9a-f]{64}$/.test(v),
  rule: "must be a SHA-256 digest of 64 hexadecimal digits",
  fix: "Run `sha256sum etcd` and copy the digest",
};

const hostKey = text(HOST_KEY)
  .optional()
  .describe("The SSH host key, as a fingerprint or a public key. Default: the key in `knownHosts`.");

const jumpHost = section({
  host: text(ADDRESS).describe("Address of the jump host."),
  port: wholeNumber(PORT).optional().describe("SSH port of the jump host. Default: 22."),
  user: text({ ...SYSTEM_USER, fix: "Write the SSH user name" })
    .optional()
    .describe("SSH user on the jump host. It needs no privileges. Default: the target host's `user`."),
  privateKeyFile: text(LOCAL_PATH)
    .optional()
    .describe("Path of the key for the jump host. Default: the target host's `privateKeyFile`, or the SSH agent."),
  knownHosts: text(LOCAL_PATH)
    .optional()
    .describe("Path of a known_hosts file with the jump host's key. Default: the target host's `knownHosts`."),
  hostKey,
});

/** SSH settings, for all hosts or for a single one. The defaults are filled in after the two are merged. */
const sshFields = {
  user: text({ ...SYSTEM_USER, fix: "Write the SSH user name" })
    .optional()
    .describe("SSH user. A non-root user needs permission to run `sudo -n`. Default: `root`."),
  port: wholeNumber(PORT).optional().describe("Port of the SSH server. Default: 22."),
  privateKeyFile: text(LOCAL_PATH)
    .optional()
    .describe(
      "Path of an OpenSSH private key without a passphrase, on the machine that runs Pulumi. The file is read when needed, and never stored. Default: the SSH agent at SSH_AUTH_SOCK.",
    ),
  knownHosts: text(LOCAL_PATH)
    .optional()
    .describe(
      "Path of a known_hosts file with the hosts' keys. Unknown hosts are rejected. Default: `~/.ssh/known_hosts`.",
    ),
  jumpHost: jumpHost
    .optional()
    .describe("SSH jump host, as in `ssh -J`. It must allow TCP forwarding. Default: connect directly."),
};

const host = section({
  name: text(MEMBER_NAME).describe("Name of the member. If it is a DNS name, the certificates have it, too."),
  address: text(ADDRESS).describe(
    "IP address or DNS name that peers connect to. Clients use it, too, unless `clientAddress` is set.",
  ),
  listenAddress: text(LISTEN_ADDRESS)
    .optional()
    .describe("IP address that etcd listens on. Default: `address`, or all addresses if `address` is a DNS name."),
  clientAddress: text({ ...ADDRESS, fix: "Write the address that clients connect to, such as `192.168.0.10`" })
    .optional()
    .describe(
      "IP address or DNS name that clients connect to, if they use another network than the peers. The member advertises it, and the `endpoints` output and the certificates have it. Default: `address`.",
    ),
  clientListenAddresses: list(text(LISTEN_ADDRESS), LISTENERS)
    .optional()
    .describe(
      "IP addresses that etcd listens on for clients, besides 127.0.0.1. Default: `clientAddress`, or all addresses if that is a DNS name. Without `clientAddress`, it is `listenAddress`.",
    ),
  ssh: section({
    ...sshFields,
    host: text(ADDRESS).optional().describe("Address for SSH. Default: `address`."),
    hostKey,
  })
    .prefault({})
    .describe("Per-host overrides of the top-level `ssh` settings. A key's default applies only if neither sets it."),
  gone: flag()
    .optional()
    .describe(
      "Marks the machine as permanently lost, so that `pulumi destroy` skips it. While it is set, updates do not change any host.",
    ),
});

const HOSTS: Check<unknown[]> = {
  test: (v) => v.length >= 1 && v.length <= 7,
  rule: "must have 1 to 7 hosts, one for each member",
  fix: "List 1, 3 or 5 hosts",
};

const { ca, certificates, rotate, pauseCAChange, client, peer, minVersion, cipherSuites } = clusterTls.out.shape;

const peerOnHosts = section({
  membersOnly: peer
    .unwrap()
    .out.shape.membersOnly.describe(
      "Whether port 2380 accepts only members, rather than any certificate from a trusted CA. Default: true with `tls.ca` or `caKey`, unless the cluster was adopted without it, clients share the server's certificate, or `extraArgs` restricts the peers.",
    ),
})
  .optional()
  .describe("Access control for port 2380.");

const clientOnHosts = section({
  ...client.unwrap().out.shape,
  allowedNames: client
    .unwrap()
    .out.shape.allowedNames.describe(
      "Restricts port 2379 to the cluster's own certificates and certificates with one of these DNS names or IP addresses. `[]` allows only the cluster's own, and `any` every certificate from a trusted CA. A list disables etcd's HTTP gateway, and requires etcd 3.5.15 or later. Required with `certificates` or `caKey`. Default with `tls.ca`: `any`.",
    ),
  auth: z
    .enum(["required", "verify", "none"])
    .prefault(DEFAULT_CLIENT.auth)
    .describe(
      "With `required`, clients need a certificate from a trusted CA, whose common name is their user. With `verify`, the certificate is required but does not identify a user, so HTTP gateway clients can log in with a password regardless of their common name. With `none`, any client can connect.",
    ),
  plaintextOnLoopback: flag()
    .optional()
    .describe("Also serves plaintext on 127.0.0.1:2379, for clients on the same host. Default: false."),
})
  .prefault({})
  .describe("How members serve clients on port 2379 while TLS is on.");

const applicationKeys = application.out.shape;

const clients = list(
  section({
    name: applicationKeys.name.describe("Name of the application, which you pass to `client()`."),
    commonName: applicationKeys.commonName.describe(
      'Common name (CN) of the subject, which etcd uses as the user name. `""` omits it, which HTTP gateway clients need when authentication is on, unless `tls.client.auth` is `verify`. Default: the application\'s `name`.',
    ),
    generation: applicationKeys.generation,
    subject: applicationKeys.subject,
    duration: applicationKeys.duration,
    renewBefore: applicationKeys.renewBefore,
    privateKey: applicationKeys.privateKey,
  }),
)
  .optional()
  .describe(
    "A client certificate for each application, which `client(name).files()` returns. Requires `tls.ca` or `caKey`. Adding one does not restart members. Removing one revokes its certificates, with one rolling restart.",
  );

const qualifiedNamesOnly = flag()
  .optional()
  .describe(
    "Set this if your CA restricts names. Certificates then need only the `name` and `address` of each host, without localhost and the loopback addresses. Clients on a host must then connect to its `address`.",
  );
const { name, version, settings, extraArgs, extraEnv, maintenance } = clusterConfig.shape;

const trustedCAs = list(section({ pem: text(...CERTIFICATES).describe("PEM CA certificates, without keys.") }))
  .prefault([])
  .describe(
    "Additional CAs that members trust, such as for clients from another PKI. Requires `tls.ca` or `caKey`. With your own certificates, add these CAs to the `ca` argument instead.",
  );

const rollout = section({
  ...rolloutFields,
  issueTimeout: rolloutFields.issueTimeout.describe(
    "Timeout for cert-manager on Kubernetes. The key is accepted but not needed on hosts.",
  ),
  replace: text(REPLACED)
    .optional()
    .describe(
      "Replaces one member whose data is lost or damaged, or whose host gets a new `address`. Set it to the member's name, such as `etcd-1`. The member is removed, the data on its host is deleted, and it rejoins and resyncs from its peers. Each value is applied once: to repeat it, append a token, as in `etcd-1/2026-01-01`. All other members must be healthy. If the members have different data and no majority agrees, name the member to copy from, as in `etcd-1/from-etcd-0`.",
    ),
  recover: text(REPLACED)
    .optional()
    .describe(
      "Recovers a cluster that has permanently lost quorum. Set it to the name of the member whose data you want to keep, such as `etcd-1`. Writes that reached only the lost members are lost. The other hosts may get new addresses in the same update. Requires `etcdutl` next to etcd. Each value is applied once: to repeat it, append a token, as in `etcd-1/2026-01-01`.",
    ),
});

const { schedule, retention, before, restore } = clusterBackup.out.shape;
const { snapshot, discard } = restore.unwrap().out.shape;

const backup = section({
  schedule,
  directory: text(FOLDER)
    .prefault("/var/backups/etcd")
    .describe("Directory where each host stores its member's snapshots. `pulumi destroy` keeps them."),
  retention,
  before: before.describe(
    "Whether an update takes a snapshot before it restarts members for a TLS change or a new etcd version. If the snapshot fails, no member is restarted. Default: false.",
  ),
  restore: section({ snapshot, discard })
    .optional()
    .describe("Restores a snapshot from `directory` on one of the hosts."),
});

/** The keys of `EtcdHosts`, except for the certificates that the program supplies. */
export const hostsConfig = z.strictObject({
  defaults: defaultsKey([...COMMON_LINES, "protect: false"]),
  name: name.describe(
    "Name of the cluster. It must be a DNS label of at most 52 characters, and cannot be changed after creation.",
  ),
  version: version.describe(
    `Version of the etcd in \`binary\`, 3.5.11 or later. It installs nothing, but determines the flags and the upgrade steps. An update can move by at most one minor version. Default: ${DEFAULT_VERSION} for a new cluster. An existing cluster keeps its version when you upgrade the package.`,
  ),
  settings,
  extraArgs,
  extraEnv,
  maintenance,
  rollout: rollout.prefault({}).describe("How updates are applied."),
  backup: backup
    .optional()
    .describe(
      "Installs a systemd timer on every host that takes and verifies snapshots. Requires `etcdctl` and `etcdutl` next to etcd. Changing it does not restart members, except that `restore` stops them all.",
    ),
  hosts: list(host, HOSTS).describe(
    "The hosts, one for each member. Adding or removing hosts does not restart the other members. A new `address` requires `rollout.replace`. The order cannot be changed.",
  ),
  ssh: section(sshFields).prefault({}).describe("How to reach the hosts."),
  binary: section({
    path: text(FOLDER)
      .optional()
      .describe("Path of etcd on the hosts. It cannot be combined with `file`. Default: `/usr/local/bin/etcd`."),
    file: text(LOCAL_PATH)
      .optional()
      .describe("Path of an etcd binary on the machine that runs Pulumi. It is copied to the hosts."),
    sha256: text(SHA256)
      .optional()
      .describe("SHA-256 digest of `file`. The two must be set together. A new digest triggers a rolling restart."),
  })
    .prefault({})
    .describe("The etcd binary."),
  dataDir: text(FOLDER)
    .prefault("/var/lib/etcd")
    .describe("etcd's data directory. It cannot be changed after creation."),
  configDir: text(FOLDER)
    .prefault("/etc/etcd")
    .describe("Certificate directory on the hosts. It cannot be changed after creation."),
  service: text(UNIT).prefault("etcd").describe("Name of the systemd unit. It cannot be changed after creation."),
  adopt: text()
    .optional()
    .meta({
      description:
        "`true` adopts an etcd already running on the hosts, installed by hand or from a package, and keeps its data and members. An owner ID, as shown in the preview, adopts a cluster from another stack or a lost state. Remove the key afterwards.",
      type: ["boolean", "string"],
    }),
  acceptChanges: list(text())
    .optional()
    .describe(
      "Names of the changes that an adoption may make, and of the clients that may lose access, as the preview's error prints them. Any other stops the preview. An entry for a client, such as `client/patroni`, counts for one update. To accept another loss, append a token, as in `client/patroni/2`.",
    ),
  protect: flag()
    .optional()
    .describe(
      "Whether Pulumi refuses to delete the cluster. Before `pulumi destroy`, set this to false and run `pulumi up`. Default: true.",
    ),
  discardData: text()
    .optional()
    .describe(
      "Lets a cluster start empty after all hosts have lost their data. The preview prints the value, which works only once.",
    ),
  rollCall: flag()
    .optional()
    .describe(
      "Whether a host's install script and user data start a new cluster only if all hosts confirm that they have no data. A change applies only to hosts that are added later. Default: `true`.",
    ),
  user: text(SYSTEM_USER)
    .prefault("etcd")
    .describe(
      "System user that etcd runs as. It is created if missing. Changing it triggers a rolling restart. An adopted cluster keeps its user unless you set this key.",
    ),
  // Without `ca`, the program provides the certificates.
  tls: section({
    ca,
    certificates: certificates.describe(
      "Overrides for individual certificates issued by `tls.ca` or `caKey`. Each alias may appear once. `issuerRef`, `emailAddresses` and `privateKey.rotationPolicy` are rejected, because they require cert-manager.",
    ),
    qualifiedNamesOnly,
    rotate: rotate.describe(
      "An arbitrary token, such as a date. Changing or removing it reissues every certificate once. Requires `tls.ca` or `caKey`, and TLS must already be on.",
    ),
    clients,
    pauseCAChange,
    client: clientOnHosts,
    peer: peerOnHosts,
    trustedCAs,
    minVersion,
    cipherSuites,
  })
    .optional()
    .meta({
      description:
        "TLS for client and peer connections, with the cluster's own CA or with certificates that the program supplies. Without it, both are plaintext.",
      type: ["object", "null"],
    }),
});

export type HostsConfig = z.output<typeof hostsConfig>;
