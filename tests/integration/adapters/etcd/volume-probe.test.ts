import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { parseSpec } from "../../../../config";
import { PLAIN, probeJob, renderWorkload } from "../../../../manifests";
import { describeWithEtcd, findEtcd, kill, testMembers } from "./etcd-process";

jest.setTimeout(30_000);

const workload = renderWorkload(parseSpec({}).spec, { stage: PLAIN });
const [probe] = probeJob(workload, { id: "", mounts: true, isFullSize: false }).spec.template.spec.containers;

for (const binary of ["etcd", "etcd-3.6", "etcd-3.5"] as const)
  describeWithEtcd(
    `the check of a new volume, with ${binary}`,
    () => {
      let volume = "";
      let child: ReturnType<typeof spawn>;

      /** Returns its readiness probe. */
      async function start() {
        const [{ clientPort, peerPort, metricsPort }] = await testMembers(1);
        const ports = { 2379: clientPort, 2380: peerPort, 2381: metricsPort };
        const args = probe.args.map((arg) =>
          arg
            .replace(/[\d.]+:(23\d\d)$/, (_, port) => `127.0.0.1:${ports[port]}`)
            .replace(probe.volumeMounts[0].mountPath, volume),
        );
        child = spawn(findEtcd(binary), args, { env: {}, stdio: ["ignore", "ignore", "pipe"] });
        const { port, path } = probe.readinessProbe.httpGet;
        return () =>
          fetch(`http://127.0.0.1:${ports[port]}${path}`).then(
            ({ ok }) => ok,
            () => false,
          );
      }

      beforeEach(() => {
        volume = mkdtempSync(join(tmpdir(), "volume-"));
      });

      afterEach(async () => {
        await kill(child);
        rmSync(volume, { recursive: true });
      });

      test("becomes ready once it has written, and leaves no member's data", async () => {
        const isReady = await start();
        child.stderr.resume();
        for (let left = 200; left > 0 && !(await isReady()); left--) await sleep(100);
        expect(await isReady()).toBe(true);
        const paths = ["probe/member/wal", "probe/member/snap/db", "member"];
        expect(paths.map((path) => existsSync(join(volume, "data", path)))).toEqual([true, true, false]);
      });

      test("fails if it cannot make the data directory", async () => {
        // Permissions would not stop root.
        writeFileSync(join(volume, "data"), "");
        await start();
        const [log, [code]] = await Promise.all([text(child.stderr), once(child, "exit")]);
        expect([code, log]).toEqual([1, expect.stringContaining("not a directory")]);
      });
    },
    binary,
  );
