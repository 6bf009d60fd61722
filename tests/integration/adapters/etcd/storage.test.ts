import { Etcd3 } from "etcd3";
import type { EtcdAdapter } from "../../../../engine/adapters";
import type { MemberAddress } from "../../../../engine/ports";
import { describeWithEtcd, type EtcdBinary, eventually } from "./etcd-process";
import { PlainMembers } from "./plain-members";

jest.setTimeout(120_000);

const DEADLINE_MS = 10_000;
const MIB = 1024 ** 2;
/** The smallest quota that the config accepts. */
const QUOTA = 16 * MIB;

describe.each<EtcdBinary>(["etcd", "etcd-3.6", "etcd-3.5"])("%s", (binary) => {
  describeWithEtcd(
    "a cluster of three members with a full database",
    () => {
      let running: PlainMembers;
      let addresses: MemberAddress[];
      let etcd: EtcdAdapter;

      beforeAll(async () => {
        running = await PlainMembers.start([`--quota-backend-bytes=${QUOTA}`], binary);
        ({ addresses, etcd } = running);
      });

      afterAll(() => running?.stop());

      const storage = () => Promise.all(addresses.map((address) => etcd.storage(address, DEADLINE_MS)));

      /** After an error, the client library does not ask etcd for a while, so each write has its own client. */
      async function put(value: string): Promise<void> {
        const client = new Etcd3({ hosts: `http://127.0.0.1:${running.members[0]!.clientPort}` });
        try {
          await client.put("key").value(value);
        } finally {
          client.close();
        }
      }

      /** Writes one key again and again, so that only its history needs space. */
      async function fill(): Promise<void> {
        const value = "x".repeat(MIB);
        for (let write = 0; write < 40; write++) await put(value);
      }

      test("its history is compacted, every member is defragmented, and the alarm is disarmed", async () => {
        await expect(fill()).rejects.toThrow(/database space exceeded/);
        await eventually(async () => expect(await etcd.alarms(addresses[1]!, DEADLINE_MS)).toEqual(["NOSPACE"]));
        const { alarms, errors } = await etcd.status(addresses[1]!, DEADLINE_MS);
        expect([alarms[0], errors]).toEqual([
          { name: "NOSPACE", member: expect.stringMatching(/^[\da-f]{2,16}$/) },
          [],
        ]);
        // A member writes into its file some time after it has applied an entry.
        const before = await eventually(async () => {
          const all = await storage();
          // One full member raises the alarm, and the files of the others may be smaller.
          expect(Math.max(...all.map(({ size }) => size))).toBeGreaterThan(0.8 * QUOTA);
          for (const { size } of all) expect(size).toBeGreaterThan(QUOTA / 2);
          return all;
        });
        for (const { size, sizeInUse, quota, defragmentations } of before) {
          expect({ quota, defragmentations }).toEqual({ quota: QUOTA, defragmentations: 0 });
          // Pages that the last write has freed count as free only from the next one on.
          expect(sizeInUse).toBeGreaterThan(MIB);
          expect(sizeInUse).toBeLessThanOrEqual(size);
        }
        const { revision } = before[0]!;
        expect(await etcd.compact(addresses[0]!, revision, DEADLINE_MS)).toBe(true);
        // That history is deleted already.
        expect(await etcd.compact(addresses[1]!, revision - 1n, DEADLINE_MS)).toBe(false);
        // The call has waited for one member. The others may need a moment longer.
        await eventually(async () => {
          for (const address of addresses) await etcd.defragment(address, DEADLINE_MS);
          for (const { size } of await storage()) expect(size).toBeLessThan(QUOTA / 2);
        });
        for (const { defragmentations } of await storage()) expect(defragmentations).toBeGreaterThan(0);
        await expect(put("small")).rejects.toThrow(/database space exceeded/);
        await etcd.disarm(addresses[2]!, "NOSPACE", DEADLINE_MS);
        expect(await etcd.alarms(addresses[0]!, DEADLINE_MS)).toEqual([]);
        await put("small");
      });

      test("a revision that does not exist yet is refused", async () => {
        await expect(etcd.compact(addresses[0]!, 1_000_000n, DEADLINE_MS)).rejects.toThrow(/future revision/);
      });
    },
    binary,
  );
});
