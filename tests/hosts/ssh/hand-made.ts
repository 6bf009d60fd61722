import type { Leaf, TestAuthority } from "../../integration/adapters/etcd/tls-material";

/** A host on which a person sets etcd up. */
interface Machine {
  name: string;
  address: string;
  inside(command: string): string;
}

export interface HandMadeTls {
  authority: TestAuthority;
  leaf: Leaf;
  /** Whether only clients use TLS. */
  clientsOnly?: boolean;
  httpPort?: number;
}

/** The usual service file of people who follow a guide: every flag on a line, files in /etc/etcd, data in /var/lib/etcd. */
export function handMadeUnit(hosts: Machine[], host: Machine, tls?: HandMadeTls): string {
  const peers = tls && !tls.clientsOnly ? "https" : "http";
  const clients = tls ? "https" : "http";
  const url = (scheme: string, { address }: Machine, port: number) => `${scheme}://${address}:${port}`;
  const flags = [
    `--name ${host.name}`,
    ...(tls ? ["--cert-file=/etc/etcd/kubernetes.pem", "--key-file=/etc/etcd/kubernetes-key.pem"] : []),
    ...(tls ? ["--trusted-ca-file=/etc/etcd/ca.pem", "--client-cert-auth"] : []),
    ...(peers === "https"
      ? [
          "--peer-cert-file=/etc/etcd/kubernetes.pem",
          "--peer-key-file=/etc/etcd/kubernetes-key.pem",
          "--peer-trusted-ca-file=/etc/etcd/ca.pem",
          "--peer-client-cert-auth",
        ]
      : []),
    `--initial-advertise-peer-urls ${url(peers, host, 2380)}`,
    `--listen-peer-urls ${url(peers, host, 2380)}`,
    `--listen-client-urls ${url(clients, host, 2379)}`,
    ...(tls?.httpPort ? [`--listen-client-http-urls ${url(clients, host, tls.httpPort)}`] : []),
    `--advertise-client-urls ${url(clients, host, 2379)}`,
    "--initial-cluster-token etcd-cluster-0",
    `--initial-cluster ${hosts.map((each) => `${each.name}=${url(peers, each, 2380)}`).join(",")}`,
    "--initial-cluster-state new",
    "--data-dir=/var/lib/etcd",
  ];
  return [
    "[Unit]",
    "Description=etcd",
    "Documentation=https://github.com/coreos",
    "",
    "[Service]",
    "Type=notify",
    `ExecStart=/usr/local/bin/etcd \\\n  ${flags.join(" \\\n  ")}`,
    "Restart=on-failure",
    "RestartSec=5",
    "",
    "[Install]",
    "WantedBy=multi-user.target",
    "",
  ].join("\n");
}

/** Sets etcd up on every host, as a person does. */
export function setUpByHand(hosts: Machine[], tls?: HandMadeTls): void {
  for (const host of hosts) {
    host.inside("mkdir -p /etc/etcd /var/lib/etcd; chmod 700 /var/lib/etcd");
    if (tls) {
      const { authority, leaf } = tls;
      write(host, "/etc/etcd/ca.pem", authority.ca);
      write(host, "/etc/etcd/kubernetes.pem", leaf.certificate);
      write(host, "/etc/etcd/kubernetes-key.pem", leaf.key);
      host.inside("chmod 600 /etc/etcd/kubernetes-key.pem");
    }
    write(host, "/etc/systemd/system/etcd.service", handMadeUnit(hosts, host, tls));
    host.inside("systemctl daemon-reload; systemctl enable etcd.service; systemctl start --no-block etcd.service");
  }
}

export function write(host: Machine, path: string, content: string): void {
  host.inside(`cat >${path} <<'END'\n${content.trimEnd()}\nEND`);
}
