import { readFileSync, writeFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { describeWithEtcd, findEtcd, RELEASES } from "./etcd-process";
import { HashedMembers } from "./hashed-members";

jest.setTimeout(120_000);

const SAME = [["etcd-0", "etcd-1", "etcd-2"]];
const ODD = [["etcd-0", "etcd-2"], ["etcd-1"]];

/** Overwrites bytes in a database file, which has no checksums. */
const overwriting = (from: Buffer, to: Buffer) => (file: string) => {
  const [before, old, next] = [readFileSync(file), from, to].map((bytes) => bytes.toString("latin1"));
  expect(before!.includes(old!)).toBe(true);
  writeFileSync(file, before!.split(old!).join(next!), "latin1");
};

/** The key under which the database file has a write. */
function revisionKey(main: bigint, sub = 0n): Buffer {
  const key = Buffer.alloc(17, "_");
  key.writeBigInt64BE(main, 0);
  key.writeBigInt64BE(sub, 9);
  return key;
}

describe.each(RELEASES)("%s", (binary) => {
  const next = RELEASES[RELEASES.indexOf(binary) - 1];
  describeWithEtcd(
    "the comparison of three members",
    () => {
      let members: HashedMembers;
      const put = async (key: string, value: string) =>
        BigInt((await members.clients[0]!.put(key).value(value)).header.revision);
      const compact = (revision: bigint) => members.clients[0]!.kv.compact({ revision: String(revision) });

      /** Clients write and delete, and the history is compacted at its newest revision. */
      async function underLoad<T>(run: () => Promise<T>): Promise<T> {
        let isRunning = true;
        const repeat = async (act: () => Promise<unknown>) => {
          while (isRunning) await act();
        };
        const load = [
          ...["a", "b"].map((key) => repeat(() => put(key, key).then(() => members.clients[2]!.delete().key(key)))),
          repeat(() => sleep(2500).then(async () => compact(await put("c", "c")))),
        ];
        return run().finally(() => {
          isRunning = false;
          return Promise.all(load);
        });
      }

      beforeEach(async () => {
        members = await HashedMembers.start(binary);
      });
      afterEach(() => members.stop());

      test("finds no difference when new, after a compaction and a restart, in two releases, or under load", async () => {
        expect(await members.compare()).toEqual(SAME);
        await put("kept", "1");
        await put("gone", "1");
        const { header } = await members.clients[0]!.delete().key("gone");
        await compact(BigInt(header.revision));
        // This member has lost the hash that the others have cached for the revision of the compaction.
        await members.restart(1, undefined, next && findEtcd(next) ? next : binary);
        expect(await members.compare()).toEqual(SAME);
        await underLoad(async () => {
          for (const end = Date.now() + 3000; Date.now() < end;) expect(await members.compare()).toEqual(SAME);
        });
      });

      test("names the member with an edited value, also under load, and tells three versions apart", async () => {
        await compact(await put("key", "the right value"));
        await members.untilServing();
        await members.restart(1, overwriting(Buffer.from("the right value"), Buffer.from("the wrong value")));
        expect(await members.compare()).toEqual(ODD);
        expect(await underLoad(() => members.compare())).toEqual(ODD);
        await members.restart(2, overwriting(Buffer.from("the right value"), Buffer.from("the third value")));
        expect(await members.compare()).toEqual([["etcd-0"], ["etcd-1"], ["etcd-2"]]);
      });

      test.each([
        ["behind", -1n],
        ["ahead", 1000n],
      ])("names a member that has applied every entry, but whose revision is %s", async (_, shift) => {
        await put("first", "1");
        const last = await put("last", "1");
        await members.untilServing();
        await members.restart(1, overwriting(revisionKey(last), revisionKey(last + shift, 1n)));
        expect(await members.compare()).toEqual(ODD);
      });

      test.each([
        ["nobody", 0n, SAME],
        ["the leader", 1000n, ODD],
      ])("hashes a slow database only on followers, if %s is ahead", async (_, shift, groups) => {
        const last = await put("last", "1");
        await members.untilServing();
        if (shift) await members.restart(1, overwriting(revisionKey(last), revisionKey(last + shift)));
        await members.lead(1);
        const { etcd } = members.cluster.ports;
        const [status, hash] = [etcd.status.bind(etcd), etcd.hash.bind(etcd)];
        const led: boolean[] = [];
        etcd.status = async (...call) => ({ ...(await status(...call)), size: 4e9 });
        etcd.hash = async (address, ...rest) => {
          const { id, leader } = await status(address, 10_000);
          led.push(id === leader);
          await sleep(1600);
          return hash(address, ...rest);
        };
        expect([await members.compare(), led]).toEqual([groups, shift ? [false, false] : [false, false, false]]);
      });

      test("of a large database computes no hash after a compaction, unless a member has restarted or differs", async () => {
        const { etcd } = members.cluster.ports;
        const status = etcd.status.bind(etcd);
        etcd.status = async (...call) => ({ ...(await status(...call)), size: 4e9 });
        await members.compact(await put("key", "the right value"));
        await put("later", "1");
        expect([await members.compareRoutinely(), await members.hashCounts()]).toEqual([SAME, [0, 0, 0]]);
        await members.restart(1, overwriting(Buffer.from("the right value"), Buffer.from("the wrong value")));
        expect(await members.compareRoutinely()).toEqual(ODD);
        await members.compact(await put("last", "1"));
        expect(await members.compareRoutinely()).toEqual(ODD);
      });

      test("needs the root user once authentication is on, and does not count a refusal as equal", async () => {
        const client = members.clients[0]!;
        await client.role("root").create();
        await (await client.user("root").create("secret")).addRole("root");
        await client.auth.authEnable();
        expect(await members.compare()).toMatch(/could not be compared: .*user name is empty/);
        const address = {
          ...(await members.cluster.address(members.pods[0]!)),
          user: { name: "root", password: "secret" },
        };
        expect(await members.cluster.ports.etcd.hash(address, undefined, 10_000)).toEqual({
          hash: expect.any(Number),
          revision: 1n,
          compactRevision: -1n,
        });
      });
    },
    binary,
  );
});
