import { stringify } from "yaml";
import type { Machine } from "../systemd/machine";
import type { Pki } from "./pki";

/*
 * The paths, settings and certificates that common installers and guides give an etcd. The installers themselves are not run.
 */

export interface Site {
  machines: Machine[];
  machine: Machine;
  /** The name of its member. */
  name: string;
  pki: Pki;
  /** The flags that every member needs. */
  basics(scheme: string, dataDir?: string): Record<string, unknown>;
}

export interface Layout {
  /** The names of the machines, and of their members if those differ. */
  hosts: string[];
  members?: string[];
  release: "3.5" | "3.6" | "3.7";
  /** Default: /usr/local/bin. */
  programs?: string;
  hasTls: boolean;
  hasPasswords?: boolean;
  /** The files of one host, by path. */
  files(site: Site): Record<string, string>;
  /** The user that owns these folders, which nobody else may enter. */
  owned?: string[];
}

export const UNIT = "/etc/systemd/system/etcd.service";

const lines = (settings: object, line: (key: string, value: unknown) => string): string[] =>
  Object.entries(settings).map(([key, value]) => line(key, value));
const asFlags = (settings: object) => lines(settings, (key, value) => `--${key}=${value}`).join(" \\\n  ");
const asVariables = (settings: object) =>
  lines(settings, (key, value) => `ETCD_${key.toUpperCase().replaceAll("-", "_")}="${value}"\n`).join("");
const unit = (service: string[], head = ["After=network.target"]) =>
  ["[Unit]", ...head, "[Service]", "Type=notify", ...service, "[Install]", "WantedBy=multi-user.target"].join("\n");
const addresses = ({ machines }: Site) => machines.map(({ address }) => address);
const machineNames = ({ machines }: Site) => machines.map(({ name }) => name);

/** A certificate's files on the host, and the flags that name them. */
function served({ pki }: Site, issued: string, [certificate, key, ca]: string[], planes: string[], auth?: unknown) {
  const flags = planes.map((plane) => ({
    [`${plane}cert-file`]: certificate,
    [`${plane}key-file`]: key,
    [`${plane}trusted-ca-file`]: ca,
    ...(auth !== undefined && { [`${plane}client-cert-auth`]: auth }),
  }));
  const files = { [certificate]: pki.read(issued), [key]: pki.read(`${issued}-key`), [ca]: pki.read("ca") };
  return { flags: Object.assign({}, ...flags), files };
}

/** Issues the certificate that all hosts share, once. */
function shared(site: Site, name: string, names: string[]): string {
  if (site.machine === site.machines[0]) site.pki.issue(name, { by: "ca", names });
  return name;
}

const BOTH = ["", "peer-"];
const NODES = ["node1", "node2", "node3"];

function hardWay(site: Site, planes: string[], settings: object) {
  const names = ["10.32.0.1", ...addresses(site), "127.0.0.1", "kubernetes", "kubernetes.default"];
  const paths = ["kubernetes.pem", "kubernetes-key.pem", "ca.pem"].map((file) => `/etc/etcd/${file}`);
  const { flags, files } = served(site, shared(site, "kubernetes", names), paths, planes, true);
  const start = `ExecStart=/usr/local/bin/etcd ${asFlags({ ...settings, ...flags })}`;
  return { ...files, [UNIT]: unit([start, "Restart=on-failure", "RestartSec=5"]) };
}

export const LAYOUTS: Record<string, Layout> = {
  "Debian's package": {
    hosts: NODES,
    release: "3.5",
    programs: "/usr/bin",
    hasTls: false,
    owned: ["/var/lib/etcd"],
    files(site) {
      const { name: _, "data-dir": __, ...settings } = site.basics("http");
      const service = [
        "Environment=DAEMON_ARGS=",
        "Environment=ETCD_NAME=%H",
        "Environment=ETCD_DATA_DIR=/var/lib/etcd/default",
        "EnvironmentFile=-/etc/default/%p",
        "User=etcd",
        "PermissionsStartOnly=true",
        "ExecStart=/usr/bin/etcd $DAEMON_ARGS",
        "Restart=on-abnormal",
        "LimitNOFILE=65536",
      ];
      return { "/etc/default/etcd": asVariables(settings), "/usr/lib/systemd/system/etcd.service": unit(service) };
    },
  },

  "Kubernetes the Hard Way, one member": {
    hosts: ["server"],
    members: ["controller"],
    release: "3.6",
    hasTls: true,
    files(site) {
      const peers = {
        "listen-peer-urls": "http://127.0.0.1:2380",
        "initial-advertise-peer-urls": "http://127.0.0.1:2380",
      };
      return hardWay(site, [""], {
        ...site.basics("https"),
        ...peers,
        "initial-cluster": "controller=http://127.0.0.1:2380",
      });
    },
  },

  "Kubernetes the Hard Way, three members": {
    hosts: ["ctl-0", "ctl-1", "ctl-2"],
    members: ["controller-0", "controller-1", "controller-2"],
    release: "3.7",
    hasTls: true,
    files: (site) => hardWay(site, BOTH, site.basics("https")),
  },

  "Percona's guide": {
    hosts: NODES,
    release: "3.5",
    programs: "/usr/bin",
    hasTls: false,
    owned: ["/var/lib/etcd"],
    files: (site) => ({
      "/etc/etcd/etcd.conf.yaml": stringify({
        ...site.basics("http"),
        "listen-client-urls": `http://${site.machine.address}:2379`,
      }),
      [UNIT]: unit([
        "User=etcd",
        "ExecStart=/usr/bin/etcd --config-file /etc/etcd/etcd.conf.yaml",
        "Restart=on-failure",
      ]),
    }),
  },

  Kubespray: {
    hosts: NODES,
    members: ["etcd1", "etcd2", "etcd3"],
    release: "3.6",
    hasTls: true,
    owned: ["/etc/ssl/etcd/ssl"],
    files(site) {
      const { name: host } = site.machine;
      const names = [
        "localhost",
        ...machineNames(site),
        "etcd.kube-system.svc",
        "etcd",
        ...addresses(site),
        "127.0.0.1",
        "::1",
      ];
      site.pki.issue(host, { by: "ca", commonName: `etcd-member-${host}`, names });
      const paths = [`member-${host}.pem`, `member-${host}-key.pem`, "ca.pem"].map(
        (file) => `/etc/ssl/etcd/ssl/${file}`,
      );
      const { flags, files } = served(site, host, paths, BOTH, "True");
      const settings = {
        metrics: "basic",
        "election-timeout": 5000,
        "heartbeat-interval": 250,
        proxy: "off",
        "auto-compaction-retention": 8,
        "snapshot-count": 100_000,
        "quota-backend-bytes": 2 ** 31,
        "max-request-bytes": 1_572_864,
        "log-level": "info",
        "max-snapshots": 5,
        "max-wals": 5,
        "experimental-initial-corrupt-check": "True",
        "experimental-watch-progress-notify-interval": "5s",
      };
      const service = [
        "User=root",
        "EnvironmentFile=/etc/etcd.env",
        "ExecStart=/usr/local/bin/etcd",
        "NotifyAccess=all",
      ];
      return {
        ...files,
        [`/etc/ssl/etcd/ssl/node-${host}.pem`]: site.pki.read("app"),
        "/etc/etcd.env": `${asVariables({ ...site.basics("https"), ...settings, ...flags })}ETCDCTL_ENDPOINTS=https://127.0.0.1:2379\n`,
        [UNIT]: unit([...service, "Restart=always", "RestartSec=10s", "LimitNOFILE=40000"]),
      };
    },
  },

  Autobase: {
    hosts: ["pgnode01", "pgnode02", "pgnode03"],
    release: "3.5",
    hasTls: true,
    owned: ["/etc/etcd", "/var/lib/etcd"],
    files(site) {
      const issued = shared(site, "server", [...machineNames(site), ...addresses(site), "localhost", "127.0.0.1"]);
      const paths = ["server.crt", "server.key", "ca.crt"].map((file) => `/etc/etcd/tls/${file}`);
      const { flags, files } = served(site, issued, paths, BOTH, false);
      const settings = {
        "election-timeout": 5000,
        "heartbeat-interval": 1000,
        "initial-election-tick-advance": false,
        "auto-compaction-retention": 1,
        "tls-min-version": "TLS1.2",
      };
      const service = [
        "WorkingDirectory=/var/lib/etcd",
        "EnvironmentFile=-/etc/etcd/etcd.conf",
        "User=etcd",
        'ExecStart=/bin/bash -c "GOMAXPROCS=$(nproc) /usr/local/bin/etcd"',
        "Restart=on-failure",
        "LimitNOFILE=65536",
        "IOSchedulingClass=realtime",
        "IOSchedulingPriority=0",
        "Nice=-20",
      ];
      const variables = asVariables({ ...site.basics("https"), ...settings, ...flags });
      return { ...files, "/etc/etcd/etcd.conf": variables, [UNIT]: unit(service) };
    },
  },

  etcdadm: {
    hosts: NODES,
    release: "3.5",
    programs: "/opt/bin",
    hasTls: true,
    files(site) {
      const { name, address } = site.machine;
      site.pki.issue(name, { by: "ca", names: [name, address, "127.0.0.1"] });
      site.pki.issue(`${name}-peer`, { by: "ca", commonName: name, names: [name, address] });
      const paths = (stem: string) => [`${stem}.crt`, `${stem}.key`, "ca.crt"].map((file) => `/etc/etcd/pki/${file}`);
      const server = served(site, name, paths("server"), [""], true);
      const peer = served(site, `${name}-peer`, paths("peer"), ["peer-"], true);
      const settings = { ...site.basics("https"), ...server.flags, ...peer.flags, "strict-reconfig-check": true };
      const service = [
        "EnvironmentFile=/etc/etcd/etcd.env",
        "ExecStart=/opt/bin/etcd",
        "TimeoutStartSec=0",
        "Restart=on-failure",
        "LimitNOFILE=65536",
        "Nice=0",
        "IOSchedulingClass=best-effort",
        "IOSchedulingPriority=2",
        "MemoryLow=200M",
      ];
      return {
        ...server.files,
        ...peer.files,
        "/etc/etcd/etcd.env": `${asVariables(settings)}GOMAXPROCS=3\n`,
        [UNIT]: unit(service, ["Conflicts=etcd2.service"]),
      };
    },
  },

  Pigsty: {
    hosts: ["etcd-1", "etcd-2", "etcd-3"],
    release: "3.6",
    programs: "/usr/bin",
    hasTls: true,
    hasPasswords: true,
    owned: ["/etc/etcd", "/data/etcd"],
    files(site) {
      const { name, address } = site.machine;
      site.pki.issue(name, { by: "ca", usages: "", names: ["127.0.0.1", "localhost", address, name] });
      const paths = ["server.crt", "server.key", "ca.crt"].map((file) => `/etc/etcd/${file}`);
      const { flags, files } = served(site, name, paths, [""]);
      const settings = {
        ...site.basics("https", "/data/etcd"),
        "quota-backend-bytes": 2 ** 33,
        "auto-compaction-mode": "periodic",
        "auto-compaction-retention": "24h",
        "client-transport-security": flags,
        "peer-transport-security": { ...flags },
      };
      const service = [
        "WorkingDirectory=/data/etcd",
        "User=etcd",
        "ExecStart=/usr/bin/etcd --config-file /etc/etcd/etcd.conf",
      ];
      return {
        ...files,
        "/etc/etcd/etcd.conf": stringify(settings),
        [UNIT]: unit([...service, "Restart=on-failure", "LimitNOFILE=65536", "OOMScoreAdjust=-1000"]),
      };
    },
  },
};

/**
 * What the eight lack: a drop-in that starts etcd through a script, a CA for each port, server certificates that clients cannot
 * use, peers admitted by name, and plaintext for local clients.
 */
export const TUTORIAL: Layout = {
  hosts: NODES,
  release: "3.7",
  hasTls: true,
  files(site) {
    const { pki, machine } = site;
    const { name, address } = machine;
    if (machine === site.machines[0]) pki.issue("peer-ca");
    pki.issue(name, { by: "ca", usages: "serverAuth", names: [address, "db.example.org"] });
    pki.issue(`${name}-peer`, { by: "peer-ca", commonName: "etcd-peer", names: [address] });
    const server = served(site, name, ["/opt/pki/server.pem", "/opt/pki/server.key", "/opt/pki/ca.pem"], [""], true);
    const paths = ["/opt/pki/peer.pem", "/opt/pki/peer.key", "/opt/pki/peer-ca.pem"];
    const peer = served(site, `${name}-peer`, paths, ["peer-"], true);
    const settings = {
      ...site.basics("https", "default.etcd"),
      "listen-client-urls": `https://${address}:2379,http://127.0.0.1:2379`,
      "listen-metrics-urls": "http://0.0.0.0:2381",
      "tls-min-version": "TLS1.3",
      ...server.flags,
      ...peer.flags,
    };
    return {
      ...server.files,
      ...peer.files,
      "/opt/pki/peer-ca.pem": pki.read("peer-ca"),
      "/opt/start.sh": `/usr/local/bin/etcd ${asFlags(settings)}\nexit $?\n`,
      "/srv/README": "",
      "/usr/lib/systemd/system/etcd.service": unit(["ExecStart=/usr/local/bin/etcd"]),
      [`${UNIT}.d/override.conf`]:
        "[Service]\nNotifyAccess=all\nWorkingDirectory=/srv\nExecStart=\nExecStart=/bin/sh /opt/start.sh\nNice=-3\n",
    };
  },
};
