import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describeWithHosts, type TestHost } from "../hosts/ssh/test-host";
import { describeOnCluster, steps } from "./harness";
import { repository } from "./harness/cluster/environment";
import type { Order } from "./machines/cloud";
import { MachineStack } from "./machines/stack";

const LONG_MS = 900_000;
const AT_RISK = "ETCD_MACHINE_AT_RISK";

const UNPROTECTED = { ", { protect });": ");" };
const WITHOUT_TLS = { "  tls: { ca: {} },\n": "" };

let stack: MachineStack;

// Needs no Kubernetes, but the Pulumi CLI of this suite.
describeOnCluster("a new image", () => {
  describeWithHosts("where new machines are created first", describeCreateFirst);
  describeWithHosts("where machines are deleted first", describeDeleteFirst);
  describeWithHosts("where new machines take over the addresses", describeStable);
});

/** Each step runs Pulumi several times. */
function longSteps(): (name: string, body: () => Promise<void>) => void {
  const step = steps();
  return (name, body) => step(name, body, LONG_MS);
}

function withCluster(network: string, order: Order, edits: Record<string, string> = {}): void {
  beforeAll(async () => {
    stack = await MachineStack.create(network, order);
    stack.edit(edits);
    await stack.up("--skip-preview");
    await stack.etcdctl(stack.cloud.newest()[0]!, "put", "order", "kept");
  }, LONG_MS);
  afterAll(() => stack?.remove(), LONG_MS);
}

/** Each read needs a quorum. */
async function expectData(hosts: TestHost[]): Promise<void> {
  for (const host of hosts) expect(await stack.etcdctl(host, "get", "order", "--print-value-only")).toBe("kept");
}

const deletedAddresses = (): string[] => stack.cloud.deleted.map(({ address }) => address);
const deletedNames = (): string[] => stack.cloud.deleted.map(({ name }) => name);

function describeCreateFirst(): void {
  const step = longSteps();
  withCluster("127.0.86", "create-first");
  let previous: TestHost[];
  let deleted: string[];
  let refusal: string;

  /** As docs/hosts-recovery.md says. */
  const keepAddresses = (addresses: Record<string, string>): void =>
    stack.edit({
      "const hosts =": `const previous: Record<string, string> = ${JSON.stringify(addresses)};\nconst hosts =`,
      "address: machine.ipv4Address": "address: previous[name] ?? machine.ipv4Address",
    });

  step("the guide's program protects its machines", async () => {
    stack.setImages(13, 13, 13);
    expect(await stack.refused("--skip-preview")).toContain("marked for protection");
    expect(stack.cloud.machines.size).toBe(3);
  });

  step("the guide's steps replace one machine", async () => {
    const [first] = stack.cloud.newest();
    stack.setImages(13, 12, 12);
    await stack.setReplace("etcd-0/debian-13");
    const printed = await stack.project.pulumi("preview");
    expect(printed).toContain("Name its member in etcd:rollout.replace");
    expect(printed).not.toContain("AT STAKE");
    stack.project.changedSincePreview("it did not know the new address, which the certificates get");
    await stack.up("--skip-preview");
    expect(deletedAddresses()).toEqual([first!.address]);
    await expectData(stack.cloud.newest());
  });

  step("without protect, the preview warns, and the update keeps all previous machines", async () => {
    [previous, deleted] = [stack.cloud.newest(), deletedAddresses()];
    stack.edit(UNPROTECTED);
    stack.setImages(14, 14, 14);
    refusal = await stack.refused();
    expect(refusal).toContain("DATA IS AT STAKE");
    expect(refusal).toContain(AT_RISK);
    expect(refusal).not.toContain("Set it back");
    expect(stack.cloud.machines.size).toBe(6);
  });

  step("so does an update that targets a machine", async () => {
    const { urn } = (await stack.entries()).find((entry) => entry.delete && entry.urn.includes(":Server::"))!;
    expect(await stack.refused("--skip-preview", "--target", urn)).toContain("ETCD_PARTIAL_UPDATE");
    expect(deletedAddresses()).toEqual(deleted);
  });

  step("so does an update with the previous addresses, or with one new address", async () => {
    const addresses = Object.fromEntries(previous.map(({ name, address }) => [name, address]));
    keepAddresses(addresses);
    expect(await stack.refused("--skip-preview", "--continue-on-error")).toContain(AT_RISK);
    const { "etcd-0": _, ...others } = addresses;
    keepAddresses(others);
    await stack.setReplace("etcd-0/debian-14");
    expect(await stack.refused("--skip-preview")).toContain(AT_RISK);
    expect(deletedAddresses()).toEqual(deleted);
    await expectData(previous);
  });

  step("the printed remedy moves the members to the new machines", async () => {
    await stack.shell(/`(pulumi stack export .*?)`/.exec(refusal)![1]!);
    const printed = [...refusal.matchAll(/(etcd-\d): (127[\d.]+)/g)].map(([, name, address]) => [name!, address!]);
    const addresses: Record<string, string> = Object.fromEntries(printed);
    for (const name of Object.keys(addresses)) {
      delete addresses[name];
      keepAddresses(addresses);
      await stack.setReplace(`${name}/debian-14`);
      await stack.up("--skip-preview");
    }
    expect(deletedAddresses()).toEqual(deleted);
    await Promise.all(previous.map((machine) => machine.stop()));
    await expectData(stack.cloud.newest());
    await stack.project.pulumi("preview", "--expect-no-changes");
  });

  step("a single machine stays until the printed remedy has moved its member", async () => {
    const before = deletedAddresses();
    const { address } = stack.cloud.newest()[1]!;
    stack.edit({ ...UNPROTECTED, '"etcd-1": "debian-12"': '"etcd-1": "debian-15"' });
    expect(await stack.refused("--skip-preview")).toContain("Name etcd-1 in etcd:rollout.replace");
    expect(deletedAddresses()).toEqual(before);
    await stack.setReplace("etcd-1/debian-15");
    await stack.up("--skip-preview");
    expect(deletedAddresses()).toEqual([...before, address]);
    await expectData(stack.cloud.newest());
  });
}

function describeDeleteFirst(): void {
  const step = longSteps();
  withCluster("127.0.87", "delete-first", { ...UNPROTECTED, ...WITHOUT_TLS });
  let refusal: string;

  step("a state that does not name the machines shows no change, and gets them", async () => {
    const strip = 'with_entries(select(.key | startswith("__machine") | not))';
    const fields = `(.inputs, .outputs, .propertyDependencies) |= ${strip}`;
    const edit = `(.deployment.resources[] | select(.type | endswith("HostRollout"))) |= (${fields})`;
    await stack.shell(`pulumi stack export | jq '${edit}' | pulumi stack import`);
    expect(JSON.stringify(await stack.entries())).not.toContain("__machine");
    await stack.up("--expect-no-changes");
  });

  step("the preview stops the replacement of two machines", async () => {
    stack.setImages(13, 13, 12);
    expect(await stack.refused()).toContain(AT_RISK);
    expect(deletedNames()).toEqual([]);
  });

  step("without a preview one machine goes, and a retry takes no other", async () => {
    stack.setImages(13, 13, 13);
    refusal = await stack.refused("--skip-preview");
    const retry = await stack.refused("--skip-preview", "--continue-on-error");
    expect(retry).toMatch(RegExp(`${AT_RISK}.*not all healthy \\(${deletedNames()[0]}: `));
    expect(deletedNames()).toHaveLength(1);
    await expectData(stack.cloud.newest().filter(({ name }) => !deletedNames().includes(name)));
  });

  step("the printed remedy completes that replacement", async () => {
    const [, name] = /name (etcd-\d) in etcd:rollout.replace/.exec(refusal)!;
    stack.setImages(...[0, 1, 2].map((index) => (name === `etcd-${index}` ? 13 : 12)));
    await stack.setReplace(`${name}/debian-13`);
    await stack.up();
    expect(deletedNames()).toEqual([name]);
    await expectData(stack.cloud.newest());
  });

  step("the guide's steps replace the next machine", async () => {
    const [done] = deletedNames();
    const next = done === "etcd-0" ? "etcd-1" : "etcd-0";
    stack.edit({ ", { protect });": ", { protect });" });
    stack.setImages(...[0, 1, 2].map((index) => ([done, next].includes(`etcd-${index}`) ? 13 : 12)));
    await stack.setReplace(`${next}/debian-13`);
    await stack.up();
    expect(deletedNames()).toEqual([done, next]);
    await expectData(stack.cloud.newest());
  });

  step("targeting machines that do not change is no deletion", async () => {
    const before = deletedNames();
    await stack.up("--skip-preview", "--target", "**:Server::*");
    expect(deletedNames()).toEqual(before);
  });

  step("the machines of hosts that are given up may all go", async () => {
    const before = deletedNames().length;
    stack.edit({ ...UNPROTECTED, "return { name,": "return { name, gone: true," });
    await stack.up("--skip-preview");
    stack.edit({ "return { name,": "return { name," });
    stack.setImages(15, 15, 15);
    expect(await stack.refused("--skip-preview")).toContain("ETCD_HOST_DATA_LOST");
    expect(deletedNames()).toHaveLength(before + 3);
  });
}

function describeStable(): void {
  const step = longSteps();
  const fromMachine = "address: machine.ipv4Address, ssh: { hostKey: key.publicKeyFingerprintSha256 }";
  const plainAddress = 'address: "127.0.88." + (Number(name.at(-1)) + 1)';
  withCluster("127.0.88", "stable", {
    ...UNPROTECTED,
    ...WITHOUT_TLS,
    [fromMachine]: `${plainAddress}, ssh: machine.ssh`,
  });

  step("two empty machines are refused, and the guide's command keeps the previous ones", async () => {
    const previous = stack.cloud.newest();
    stack.setImages(13, 13, 12);
    const refusal = await stack.refused();
    expect(refusal).toContain("DATA IS AT STAKE");
    expect(refusal).toContain(AT_RISK);
    expect(refusal).not.toMatch(/rollout.recover|discardData/);

    const settings = previous.map(({ name, port, access }) => [name, { port, hostKey: access.hostKey }]);
    stack.edit({ [fromMachine]: `${plainAddress}, ssh: ${JSON.stringify(Object.fromEntries(settings))}[name]` });
    expect(await stack.refused("--skip-preview")).toContain(AT_RISK);

    const guide = readFileSync(join(repository, "docs/hosts-recovery.md"), "utf8");
    await stack.shell(/^ *pulumi stack export .*import$/m.exec(guide)![0]);
    // The third machine still runs its member, and could leave the program unnoticed now.
    const unprotected = await stack.refused("--skip-preview");
    expect(unprotected).toContain("no longer depends on etcd-2");
    stack.edit({ ", { protect });": ", { protect });" });
    await stack.shell(/`(pulumi state protect .*?)`/.exec(unprotected)![1]!);
    await stack.up("--skip-preview");
    expect(deletedNames()).toEqual([]);
    expect((await stack.entries()).filter((entry) => entry.delete)).toEqual([]);
    await expectData(previous);
  });
}
