import { hash } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startRelay } from "../../e2e/harness/cluster/relay";
import { V3_6 } from "../../e2e/harness/operations/versions";
import { Installed } from "../../hosts/adoption/installed";
import { LAYOUTS } from "../../hosts/adoption/layouts";
import { Operator } from "../../hosts/adoption/operator";
import { Pki } from "../../hosts/adoption/pki";
import { type Machine, machines } from "../../hosts/systemd/machine";
import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import type { Open, Wish } from "./story";

const SNAPSHOTS = "/var/backups/etcd";
const UP = ["up", "--yes", "--skip-preview"];

export const onHosts: Open = async (roundTripMs) => {
  const all = machines(5);
  const pki = new Pki(mkdtempSync(join(tmpdir(), "etcd-bench-")));
  const operator = new Operator({ machines: all, pki });
  await Promise.all([operator.init(), ...all.map((machine) => machine.start())]);
  const distance = await atDistance(all, roundTripMs);
  const members = all.slice(0, 3);
  const removeMachines = () => Promise.all(all.splice(0).map((machine) => machine.remove()));
  return {
    update(wish) {
      const args = { adopt: false, hosts: distance.hosts.slice(0, wish.members), ...argsOf(wish, pki.path("")) };
      operator.edits = `Object.assign(args, ${JSON.stringify(args)});`;
      return timed(() => operator.pulumi(UP));
    },
    adopt: () => removeMachines().then(() => adoptInstalled(roundTripMs)),
    async client() {
      await operator.clientFiles("orders");
      const files = { ca: pki.path("orders-ca"), certificate: pki.path("orders"), key: pki.path("orders-key") };
      const url = members.map(({ address }) => `https://${address}:2379`).join();
      return { prefix: [], env: process.env, url, files };
    },
    async snapshot() {
      return members[0]!.inside(`systemctl start etcd-backup.service && ls ${SNAPSHOTS}`).trim();
    },
    async restartAll() {
      await Promise.all(members.map((machine) => machine.insideAsync("systemctl restart etcd")));
    },
    async loseData(names) {
      for (const machine of members.filter(({ name }) => names.includes(name)))
        machine.inside("systemctl stop etcd; rm -r /var/lib/etcd/member; systemctl start --no-block etcd");
    },
    async close() {
      await Promise.all([distance.close(), removeMachines()]);
      operator.remove();
      rmSync(pki.path(""), { recursive: true });
    },
  };
};

/** An etcd that an installer has set up, with its own certificates. */
async function adoptInstalled(roundTripMs: number): Promise<number> {
  const installed = new Installed(LAYOUTS.Kubespray!);
  const operator = new Operator(installed);
  await Promise.all([installed.start(), operator.init()]);
  const distance = await atDistance(installed.machines, roundTripMs);
  try {
    await operator.pasteBlock();
    const ssh = JSON.stringify(distance.hosts.map((host) => host.ssh));
    operator.edits = `args.hosts.forEach((host, index) => { host.ssh = ${ssh}[index]; });`;
    return await timed(() => operator.pulumi(UP));
  } finally {
    await Promise.all([distance.close(), installed.remove()]);
    operator.remove();
  }
}

async function atDistance(all: Machine[], roundTripMs: number) {
  const relays = await Promise.all(all.map(({ address }) => startRelay({ host: address, port: 22 }, roundTripMs)));
  const hosts = all.map(({ name, address, access: { privateKeyFile, hostKey } }, index) => {
    return { name, address, ssh: { privateKeyFile, hostKey, host: "127.0.0.1", port: relays[index]!.port } };
  });
  return { hosts, close: () => Promise.all(relays.map((relay) => relay.close())) };
}

function argsOf({ version, generation, rollout = {}, snapshot }: Wish, folder: string): object {
  const month = ((new Date().getUTCMonth() + 6) % 12) + 1;
  return {
    version,
    binary: binaryOf(version, folder),
    rollout,
    tls: { ca: {}, clients: [{ name: "orders", generation }] },
    backup: { schedule: `0 0 1 ${month} *`, directory: SNAPSHOTS, restore: snapshot && { snapshot } },
  };
}

/** etcdctl and etcdutl must lie next to etcd. */
function binaryOf(version: string, parent: string): { file: string; sha256: string } {
  const etcd = version === V3_6 ? process.env.ETCD_BINARY_3_6! : findEtcd()!;
  const folder = join(parent, version);
  if (mkdirSync(folder, { recursive: true }))
    for (const tool of ["etcd", "etcdctl", "etcdutl"])
      symlinkSync(etcd.replace(/etcd([^/]*)$/, `${tool}$1`), join(folder, tool));
  return { file: join(folder, "etcd"), sha256: hash("sha256", readFileSync(etcd)) };
}

async function timed(work: () => Promise<unknown>): Promise<number> {
  const start = performance.now();
  await work();
  return performance.now() - start;
}
