import { spawnSync } from "node:child_process";
import { minorOf, nextMinor } from "../../../../config";
import { FLAGS, flagProblem } from "../../../../config/rules/etcd-flags";
import { EtcdAdapter } from "../../../../engine/adapters";
import type { MemberAddress, MemberVersions } from "../../../../engine/ports";
import {
  describeWithEtcd,
  eventually,
  findEtcd,
  RELEASES,
  TestCluster,
  type TestMember,
  testMembers,
} from "./etcd-process";
import { loopback, PlainMembers } from "./plain-members";

jest.setTimeout(60_000);

const DEADLINE_MS = 2000;

describe.each(RELEASES)("%s", (binary) => {
  describeWithEtcd(
    "versions of three members",
    () => {
      let running: PlainMembers;
      let addresses: MemberAddress[];
      let etcd: EtcdAdapter;

      beforeAll(async () => {
        running = await PlainMembers.start(["--auto-compaction-mode=periodic"], binary);
        ({ addresses, etcd } = running);
      });

      afterAll(() => running?.stop());

      const all = () => Promise.all(addresses.map((address) => etcd.versions(address, DEADLINE_MS)));
      const allToBe = (wanted: Partial<MemberVersions>) =>
        eventually(async () => {
          for (const versions of await all()) expect(versions).toMatchObject(wanted);
        });

      test("every member reports its own version, the cluster's and, since 3.6, that of its data", async () => {
        const [{ server }] = (await all()) as [MemberVersions];
        const minor = minorOf(server);
        expect((await etcd.status(addresses[0]!, DEADLINE_MS)).version).toBe(server);
        await allToBe({ cluster: minor, snapshots: 0, ...(minor !== "3.5" && { storage: `${minor}.0` }) });
        for (const versions of await all()) expect(versions.downgradeTo).toBeUndefined();
        if (minor === "3.5") expect((await all())[0]!.storage).toBeUndefined();
      });

      test("a downgrade by two minor releases is refused", async () => {
        const [{ server }] = (await all()) as [MemberVersions];
        const two = etcd.setDowngrade(addresses[0]!, nextMinor(minorOf(server), -2), DEADLINE_MS);
        await expect(two).rejects.toThrow(/invalid downgrade target version/);
      });

      if (binary === "etcd-3.5") return;

      test("a downgrade can be enabled and cancelled; it writes a snapshot on every member", async () => {
        const [{ server }] = (await all()) as [MemberVersions];
        const [minor, before] = [minorOf(server), nextMinor(minorOf(server), -1)];
        await allToBe({ cluster: minor, storage: `${minor}.0` });
        await etcd.setDowngrade(addresses[1]!, before, DEADLINE_MS);
        await allToBe({ cluster: before, storage: `${before}.0`, downgradeTo: `${before}.0`, snapshots: 1 });
        await etcd.setDowngrade(addresses[2]!, undefined, DEADLINE_MS);
        await allToBe({ cluster: minor, storage: `${minor}.0` });
        for (const versions of await all()) expect(versions.downgradeTo).toBeUndefined();
      });
    },
    binary,
  );

  describeWithEtcd(
    "a member that began with a snapshot of the others",
    () => {
      test("reports the cluster's version", async () => {
        const [first, second] = (await testMembers(2)) as [TestMember, TestMember];
        const catchUp = binary === "etcd-3.5" ? "experimental-snapshot-catchup-entries" : "snapshot-catchup-entries";
        const cluster = new TestCluster([first], ["--snapshot-count=2", `--${catchUp}=1`], undefined, binary);
        const etcd = new EtcdAdapter(loopback(cluster.members));
        const addressOf = (member: TestMember): MemberAddress => ({ ...member, scheme: "http" });
        const [old, fresh] = [addressOf(first), addressOf(second)];
        cluster.start();
        try {
          const { server, cluster: agreed } = await eventually(async () => {
            const versions = await etcd.versions(old, DEADLINE_MS);
            expect(versions.cluster).toBe(minorOf(versions.server));
            return versions;
          });
          // The changes of the cluster's version are no longer in the log.
          for (let entry = 0; entry < 20; entry++) await etcd.disarm(old, "NOSPACE", DEADLINE_MS);
          await etcd.addLearner(old, cluster.peerUrl(second), DEADLINE_MS);
          cluster.join(second);
          await eventually(async () => {
            expect(await etcd.versions(fresh, DEADLINE_MS)).toMatchObject({ server, cluster: agreed });
          });
        } finally {
          await cluster.stop();
        }
      });
    },
    binary,
  );

  describeWithEtcd(
    "flags",
    () => {
      test("are in the table exactly if this release has them", () => {
        const path = findEtcd(binary)!;
        const version = /etcd Version: (\S+)/.exec(run(path, "--version"))![1]!;
        const flags = [...FLAGS.keys()];
        const refused = flags.filter((flag) => run(path, `--${flag}=`, "--version").includes("not defined"));
        expect(refused).toEqual(flags.filter((flag) => flagProblem(flag, minorOf(version)) !== undefined));
      });
    },
    binary,
  );
});

function run(path: string, ...args: string[]): string {
  const { stdout, stderr } = spawnSync(path, args, { encoding: "utf8" });
  return stdout + stderr;
}
