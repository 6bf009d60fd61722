import { execFileSync, spawnSync } from "node:child_process";
import { dirname, join } from "node:path";
import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { setUpByHand, write } from "./hand-made";
import { answering } from "./identities";
import { describeSideBySide, type OwnHost } from "./side-by-side";
import { overTls } from "./writer";

jest.setTimeout(300_000);

describeSideBySide("one host with an etcd that was set up by hand; a small supervisor instead of systemd", {
  "with TLS for clients only: peers get TLS, too, and the present certificate stays": {
    address: "127.0.0.41",
    run: async (own) => {
      const { address, authority, cluster, host, server } = own;
      setUpByHand([host], { authority, leaf: server, clientsOnly: true });
      const before = await answering(address, authority, server);
      const request = cluster.request({ tls: {} }, [authority], { server });
      expect(await own.takeOver(request, [overTls(authority, server)])).toBe(2);
      expect(await answering(address, authority, server)).toEqual(before);
    },
  },
  "without TLS, as Debian's package runs it, with its settings in the environment: one restart": {
    address: "127.0.0.42",
    run: packagedService,
  },
  "Debian's etcd 3.4 is refused, and is taken over after the steps that the refusal names": {
    address: "127.0.0.44",
    run: tooOld,
  },
  "a member of another cluster, or one that does not run, is refused": {
    address: "127.0.0.43",
    run: async ({ address, cluster, host }) => {
      setUpByHand([host]);
      await answering(address);
      const etcdctl = join(dirname(findEtcd()!), "etcdctl");
      const add = ["member", "add", "stranger", "--learner", "--peer-urls=http://127.0.0.49:2380"];
      spawnSync(etcdctl, [...add, `--endpoints=http://${address}:2379`]);
      await expect(cluster.plan(cluster.request({}))).rejects.toThrow(
        /etcd:hosts: the cluster also has the member .* \(http:\/\/127.0.0.49:2380\), which runs on none of these hosts/,
      );
      host.inside("systemctl stop etcd.service");
      await expect(cluster.plan(cluster.request({}))).rejects.toThrow(
        "etcd:adopt = true: etcd-0 runs no etcd as the service etcd. Start it, or set service to the name of its unit",
      );
    },
  },
});

async function tooOld(own: OwnHost): Promise<void> {
  const { address, authority, cluster, host, server } = own;
  const install = (file?: string) =>
    host.inside(`umount -l /usr/local/bin/etcd; rm /usr/local/bin/etcd; cp ${file} /usr/local/bin/etcd`);
  const request = (version: string) => cluster.request({ tls: {}, version }, [authority], { server });
  install(process.env.ETCD_BINARY_3_4);
  setUpByHand([host], { authority, leaf: server });
  const before = await answering(address, authority, server);
  const files = [`--cacert=${authority.caFile}`, `--cert=${server.certificateFile}`, `--key=${server.keyFile}`];
  const etcdctl = (...args: string[]) =>
    String(
      execFileSync(join(dirname(findEtcd()!), "etcdctl"), [`--endpoints=https://${address}:2379`, ...files, ...args]),
    );
  etcdctl("put", "order", "paid");
  const refusal = /runs etcd 3\.4\.\d+, .* by hand to (\S+): .* run `systemctl restart etcd`\. Then set version to \1/;
  expect(() => request("3.4.15")).toThrow(/docs\/hosts-adoption.md \(An etcd that is too old\)/);
  await expect(cluster.plan(cluster.request({}))).rejects.toThrow(refusal);
  const [, version] = refusal.exec(await cluster.plan(request("3.7.5")).then(String, String))!;
  host.inside(
    `rm /usr/local/bin/etcd; cp ${process.env.ETCD_BINARY_3_5} /usr/local/bin/etcd; systemctl restart etcd.service`,
  );
  await answering(address, authority, server);
  expect(await own.takeOver(request(version!), [overTls(authority, server)])).toBe(1);
  expect(await answering(address, authority, server)).toEqual(before);
  expect(etcdctl("get", "order")).toBe("order\npaid\n");
}

async function packagedService(own: OwnHost): Promise<void> {
  const { address, cluster, host } = own;
  host.inside("useradd --system --user-group etcd 2>/dev/null; install -d -o etcd -g etcd -m 700 /var/lib/etcd");
  write(host, "/etc/default/etcd", "ETCD_SNAPSHOT_COUNT=5000");
  write(host, "/usr/lib/systemd/system/etcd.service", packaged(address));
  host.inside("systemctl daemon-reload; systemctl start etcd.service");
  const before = await answering(address);
  await expect(cluster.plan(cluster.request({}))).rejects.toThrow(
    /etcd:dataDir = "\/var\/lib\/etcd": .* Set dataDir to \/var\/lib\/etcd\/default\n.*extraArgs.snapshot-count: /,
  );
  const settings = { dataDir: "/var/lib/etcd/default", settings: { snapshotCount: 5000 } };
  expect(await own.takeOver(cluster.request(settings), [{ scheme: "http" }])).toBe(1);
  expect(await answering(address)).toEqual(before);
}

/** As Debian's package `etcd-server` installs it. Its `%H` and `%p` are written out. */
function packaged(address: string): string {
  return `[Unit]
Description=etcd - highly-available key value store
After=network.target
Wants=network-online.target

[Service]
Environment=ETCD_NAME=etcd-0
Environment=ETCD_DATA_DIR=/var/lib/etcd/default
Environment=ETCD_LISTEN_CLIENT_URLS=http://${address}:2379
Environment=ETCD_ADVERTISE_CLIENT_URLS=http://${address}:2379
Environment=ETCD_LISTEN_PEER_URLS=http://${address}:2380
EnvironmentFile=-/etc/default/etcd
Type=notify
User=etcd
PermissionsStartOnly=true
ExecStart=/usr/local/bin/etcd
Restart=on-abnormal
LimitNOFILE=65536

[Install]
WantedBy=multi-user.target
Alias=etcd2.service`;
}
