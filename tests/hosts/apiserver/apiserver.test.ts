import { createHash } from "node:crypto";
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { certificatesOf } from "../../../engine/x509";
import { findEtcd } from "../../integration/adapters/etcd/etcd-process";
import { describeWithMachines, Machine } from "../systemd/machine";
import { ConfigMaps } from "./config-maps";
import { ControlPlane } from "./control-plane";
import { line, type Row } from "./figures";
import { FILES, fellOnSwap, SWAP_TIMES } from "./key-swaps";
import { Program } from "./program";

jest.setTimeout(900_000);

const OLD_FILES = "/tmp/old-tls";

const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** The recipe of docs/kubernetes-etcd.md, on machines that have only systemd and an SSH server at the beginning. */
function describeRecipe(count: number): void {
  const machines = Array.from({ length: count }, (_, i) => new Machine(`controller-${i}`, `10.213.0.${21 + i}`));
  const apiserver = new ControlPlane(machines[0]!);
  const program = new Program("kubernetes-etcd");
  const rows: Row[] = [];
  const swaps: number[] = [];
  const refusals = () => apiserver.refusedHandshakes().filter((line) => !fellOnSwap(line, swaps));
  const hosts = machines.map(({ name, address, access: { privateKeyFile, hostKey } }) => ({
    name,
    address,
    ssh: { privateKeyFile, hostKey },
  }));

  beforeAll(async () => {
    await Promise.all(machines.map((machine) => machine.start()));
    symlinkSync(findEtcd()!, join(program.folder, "etcd"));
    await program.pulumi("stack", "init", "dev");
    const digest = createHash("sha256").update(readFileSync(findEtcd()!)).digest("hex");
    await program.pulumi("config", "set", "sha256", digest);
  });
  afterAll(async () => {
    await Promise.all(machines.map((machine) => machine.remove()));
    apiserver.remove();
    program.remove();
  });

  /** `pulumi up` with these settings of `tls`. */
  async function up(tls: string): Promise<void> {
    const given = '[{ name: "controller", address: "10.240.0.10" }]';
    program.edit({ [given]: JSON.stringify(hosts), "tls: { ca: {} }": `tls: ${tls}` });
    await program.pulumi("up", "--yes", "--skip-preview");
    swaps.push(...machines.flatMap((machine) => machine.inside(SWAP_TIMES).trim().split("\n").map(Number)));
  }

  function startsOf(service: string): number {
    const count = `journalctl --unit=${service} --output=cat | grep -c ^Started || true`;
    return machines.reduce((sum, machine) => sum + Number(machine.inside(count)), 0);
  }

  /** Carries out a step of the recipe while two clients write. No acknowledged write may be lost. */
  async function measure(step: string, body: () => Promise<void>): Promise<Row> {
    const starts = () => ({ etcd: startsOf("etcd"), apiserver: startsOf("kube-apiserver") });
    const before = starts();
    const prefix = `${count}-${rows.length}`;
    const clients = [false, true].map((retries) => new ConfigMaps(apiserver, `${prefix}-${retries}`, retries));
    let seconds = 0;
    try {
      await pause(3000);
      const started = Date.now();
      await body();
      seconds = (Date.now() - started) / 1000;
      // Longer than the pauses between the connection attempts of a kube-apiserver.
      await pause(10_000);
    } finally {
      await Promise.all(clients.map((client) => client.stop()));
    }
    const [once, retrying] = await Promise.all(clients.map((client) => client.tally()));
    const after = starts();
    const restarts = { etcd: after.etcd - before.etcd, apiserver: after.apiserver - before.apiserver };
    const row = { hosts: count, step, restarts, seconds, once: once!, retrying: retrying! };
    rows.push(row);
    // Jest prints nothing before the last of these steps, which take minutes.
    process.stderr.write(`${line(row)}\n`);
    expect([row.once.lost, row.retrying.lost]).toEqual([0, 0]);
    expect(row.retrying.failed).toEqual([]);
    return row;
  }

  test("etcd is installed, and a kube-apiserver runs on it", async () => {
    await up("{ ca: {} }");
    const files = "--cacert=ca/ca.crt --cert=client/tls.crt --key=client/tls.key";
    const list = `cd ${FILES} && etcdctl member list --endpoints=https://${hosts[0]!.address}:2379 ${files}`;
    const members = machines[0]!.inside(list).trim().split("\n");
    expect(members.filter((line) => /, started, controller-\d, https:/.test(line))).toHaveLength(count);
    const flags: string[] = JSON.parse(await program.pulumi("stack", "output", "apiserverFlags", "--json"));
    expect(flags[0]).toBe(`--etcd-servers=${hosts.map(({ address }) => `https://${address}:2379`).join(",")}`);
    await apiserver.start(flags);
  });

  // Nothing restarts, so the number of members makes no difference.
  const rotate = count > 1 ? ', rotate: "1"' : "";
  if (rotate)
    test("no write fails while every certificate is replaced", async () => {
      const { restarts, once } = await measure("rotate the certificates", () => up(`{ ca: {}${rotate} }`));
      expect(restarts).toEqual({ etcd: 0, apiserver: 0 });
      expect(once.failed).toEqual([]);
    });

  const paused = `{ ca: { generation: 2 }${rotate}, pauseCAChange: true }`;

  /** Whether the first member answers a client with the files in these folders. */
  function admits(ca: string, client: string): boolean {
    const files = `--cacert=${ca}/ca/ca.crt --cert=${client}/client/tls.crt --key=${client}/client/tls.key`;
    const ask = `etcdctl member list --endpoints=https://${hosts[0]!.address}:2379 ${files}`;
    return machines[0]!.inside(`${ask} 2>&1 || true`).includes(", started, ");
  }

  const cas = async (): Promise<string[]> =>
    certificatesOf(await program.pulumi("stack", "output", "caBundle")).map(({ fingerprint256 }) => fingerprint256);

  test("during the pause, clients connect with their old files and with the new ones", async () => {
    machines[0]!.inside(`cp -r ${FILES} ${OLD_FILES}`);
    const [old] = await cas();
    const add = await measure("1. new CA, paused", () => up(paused));
    expect(add.restarts).toEqual({ etcd: count, apiserver: 0 });
    expect([admits(OLD_FILES, OLD_FILES), admits(FILES, FILES)]).toEqual([true, true]);
    const both = await cas();
    expect(both).toHaveLength(2);
    expect(both).toContain(old);
    expect(await program.pulumi("preview", "--expect-no-changes")).toContain("pauses the CA rotation");
    const state = await program.pulumi("stack", "export");
    expect([/-ca-1"/.test(state), state.includes("PRIVATE KEY")]).toEqual([true, false]);
  });

  test("a restarted kube-apiserver trusts both CAs, so that the change can be completed", async () => {
    const restart = await measure("2. restart kube-apiserver", () => apiserver.restart());
    expect(restart.restarts).toEqual({ etcd: 0, apiserver: 1 });
    const drop = await measure("3. end the pause", () => up(`{ ca: { generation: 2 }${rotate} }`));
    expect(drop.restarts).toEqual({ etcd: count, apiserver: 0 });
    await apiserver.ready();
    expect(refusals()).toEqual([]);
    expect([admits(FILES, OLD_FILES), admits(FILES, FILES)]).toEqual([false, true]);
    expect(await cas()).toHaveLength(1);
    expect(/-ca-1"/.test(await program.pulumi("stack", "export"))).toBe(false);
  });

  // More members would only add restarts.
  if (count === 1)
    test("if the CA is replaced in one step, the kube-apiserver has no etcd until it is restarted", async () => {
      await up("{ ca: { generation: 3 } }");
      await apiserver.unready();
      expect(refusals()).not.toEqual([]);
      await apiserver.restart();
    });
}

describeWithMachines("a kube-apiserver and its etcd on one host", () => describeRecipe(1));
describeWithMachines("a kube-apiserver with three endpoints", () => describeRecipe(3));
