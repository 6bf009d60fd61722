import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { copyFileSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Etcd3 } from "etcd3";
import { METRICS_PORT } from "../../../../config";
import { EtcdAdapter } from "../../../../engine/adapters";
import { lastError, programExit } from "../../../../engine/adapters/exit-reason";
import { Replay, stoppedAt } from "../../../../engine/operations/restore/replay";
import type { PublicStatus } from "../../../../engine/ports";
import { APPEND_CHECKSUM } from "../../../../manifests/backup-scripts";
import { readerFlags } from "../../../../manifests/stopped-volume";
import {
  describeWithEtcd,
  type EtcdBinary,
  eventually,
  findEtcd,
  kill,
  TestCluster,
  testMembers,
} from "./etcd-process";
import { loopback } from "./plain-members";

jest.setTimeout(60_000);

describe.each<EtcdBinary>(["etcd", "etcd-3.6", "etcd-3.5"])("%s", (binary) => {
  describeWithEtcd(
    "the reader of a stopped member's data",
    () => {
      const etcdutl = () => findEtcd(binary)!.replace(/etcd([^/]*)$/, "etcdutl$1");
      let folder: string;
      let cluster: TestCluster | undefined;
      let reader: ChildProcess | undefined;

      beforeEach(() => {
        folder = mkdtempSync(join(tmpdir(), "reader-"));
      });

      afterEach(async () => {
        await kill(reader);
        await cluster?.stop();
        rmSync(folder, { recursive: true });
      });

      const flags = (dataDir: string, port: number) =>
        readerFlags("etcd-0", { dataDir, address: "127.0.0.1", portOffset: port - METRICS_PORT });

      /** Returns what the first member has applied. None of that is in its database. */
      async function crash(size: number): Promise<PublicStatus> {
        cluster = new TestCluster(await testMembers(size), ["--backend-batch-interval=1h"], undefined, binary);
        cluster.start();
        const [member] = cluster.members;
        const client = new Etcd3({ hosts: `http://127.0.0.1:${member.clientPort}` });
        const status = () => new EtcdAdapter(loopback([member])).publicStatus(member, 2000);
        await eventually(async () => expect((await status()).hasLeader).toBe(true));
        await client.user("late").create("password");
        await client.put("order").value("shipped");
        const applied = await eventually(async () => {
          const now = await status();
          expect(now.applied).toBe(now.committed);
          return now;
        });
        // A member writes its commit index to the log only with the next entry. A single member needs none.
        if (size > 1) await client.put("next").value("");
        client.close();
        await cluster.kill();
        return applied;
      }

      function snapshotRevision(): number {
        const file = join(folder, "snapshot.db");
        copyFileSync(join(cluster!.dataDir(cluster!.members[0]), "member/snap/db"), file);
        execFileSync("sh", ["-euc", APPEND_CHECKSUM.join("\n")], { env: { ...process.env, file } });
        const restored = mkdtempSync(join(folder, "restored-"));
        execFileSync(etcdutl(), ["snapshot", "restore", file, `--data-dir=${restored}`], { stdio: "pipe" });
        const status = execFileSync(etcdutl(), ["snapshot", "status", file, "--write-out=json"], { stdio: "pipe" });
        return JSON.parse(String(status)).revision;
      }

      test.each([3, 1])("of %i members moves the writes from the log into a valid snapshot", async (size) => {
        const written = await crash(size);
        expect(snapshotRevision()).toBeLessThan(written.revision!);
        const [member] = cluster!.members;
        reader = spawn(findEtcd(binary)!, flags(cluster!.dataDir(member), member.metricsPort), {
          cwd: folder,
          stdio: "ignore",
        });
        const replay = new Replay();
        const read = await eventually(async () => {
          const status = await new EtcdAdapter(loopback([member])).publicStatus(member, 2000);
          expect(replay.isComplete(status, performance.now())).toBe(true);
          return status;
        });
        await kill(reader);
        expect(read.committed).toBeGreaterThan(0);
        expect([read.authRevision, written.authRevision]).toEqual([2, 2]);
        expect(read.revision).toBeGreaterThanOrEqual(written.revision!);
        expect(snapshotRevision()).toBe(read.revision);
        if (size === 1) expect(stoppedAt(read).applied).toBe(written.applied);
      });

      test("creates no cluster on an empty volume", async () => {
        const [{ metricsPort }] = await testMembers(1);
        const { status, stderr } = spawnSync(findEtcd(binary)!, flags(folder, metricsPort), {
          cwd: folder,
          timeout: 20_000,
        });
        expect(programExit(status!, lastError(String(stderr))!).cause).toBe("no-log");
      });
    },
    binary,
  );
});
