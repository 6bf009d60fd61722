import { execFileSync, spawnSync } from "node:child_process";
import { dirname, join } from "node:path";
import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { setUpByHand } from "./hand-made";
import { answering } from "./identities";
import { describeSideBySide, type OwnHost } from "./side-by-side";
import { overTls } from "./writer";

jest.setTimeout(300_000);

describeSideBySide("one host with an etcd that was set up by hand; a small supervisor instead of systemd", {
  "without TLS: TLS can be added in the same update, if the config accepts the end of plaintext": {
    address: "127.0.0.45",
    run: async (own) => {
      const { address, authority, cluster, host, server } = own;
      setUpByHand([host]);
      const before = await answering(address);
      await expect(cluster.plan(cluster.request({ tls: {} }, [authority], { server }))).rejects.toThrow(
        "alsoPlaintext",
      );
      const request = cluster.request({ tls: {}, acceptChanges: ["listen-client-urls"] }, [authority], { server });
      expect(await own.adopt(request, [{ scheme: "http" }, overTls(authority, server)])).toBe(1);
      expect(await answering(address, authority, server)).toEqual(before);
    },
  },
  "with a dedicated HTTP port: the config needs that key, and HTTP clients keep working": {
    address: "127.0.0.184",
    run: async (own) => {
      const { address, authority, cluster, host, server } = own;
      setUpByHand([host], { authority, leaf: server, httpPort: 2382 });
      const before = await answering(address, authority, server);
      const request = (settings) =>
        cluster.request({ tls: {}, settings: { autoCompaction: { retention: 0 }, ...settings } }, [authority], {
          server,
        });
      await expect(cluster.plan(request({}))).rejects.toThrow(/settings.httpPort.*Set it to 2382/);
      expect(await own.adopt(request({ httpPort: 2382 }), [{ ...overTls(authority, server), port: 2382 }])).toBe(1);
      expect(await answering(address, authority, server)).toEqual(before);
    },
  },
  "Debian's etcd 3.4 is refused, and is adopted after the steps that the refusal names": {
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
        "etcd:adopt = true: etcd-0 runs no etcd as the service etcd. Start it",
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
  expect(await own.adopt(request(version!), [overTls(authority, server)])).toBe(1);
  expect(await answering(address, authority, server)).toEqual(before);
  expect(etcdctl("get", "order")).toBe("order\npaid\n");
}
