import { execFileSync, spawn, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { parseSpec } from "../../../config";
import { renderBackup, renderTrialJob } from "../../../manifests";
import { eventually, kill } from "../adapters/etcd/etcd-process";
import { freePort } from "../adapters/etcd/free-port";
import { TestAuthority } from "../adapters/etcd/tls-material";

// biome-ignore lint/suspicious/noExplicitAny: the tests read rendered JSON of many shapes
type Json = any;

const RCLONE = process.env.PULUMI_ETCD_RCLONE;
const DATA = Buffer.alloc(4096, "the password of every customer");
const SNAPSHOT = Buffer.concat([DATA, createHash("sha256").update(DATA).digest()]);

(RCLONE ? describe : describe.skip)("Debian's rclone, with encryption, and a WebDAV server with a private CA", () => {
  const root = mkdtempSync(join(tmpdir(), "rclone-"));
  const stored = join(root, "stored");
  const authority = new TestAuthority("storage");
  const remote = { path: "vault:etcd", secretName: "rclone", ca: { configMap: { name: "ca" } } };
  const objects: Record<string, Record<string, string>> = {
    ca: { "ca.crt": `\uFEFF${authority.ca.replaceAll("\n", "\r\n")}` },
  };
  let server: ReturnType<typeof spawn>;

  beforeAll(async () => {
    mkdirSync(stored);
    const port = await freePort();
    const { certificateFile, keyFile } = authority.issue("storage", ["IP:127.0.0.1"]);
    const flags = [
      `--addr=127.0.0.1:${port}`,
      `--cert=${certificateFile}`,
      `--key=${keyFile}`,
      "--user=me",
      "--pass=word",
    ];
    server = spawn(RCLONE!, ["serve", "webdav", stored, "--config=/dev/null", ...flags]);
    let log = "";
    server.stderr!.on("data", (chunk) => (log += chunk));
    const obscured = execFileSync(RCLONE!, ["obscure", "word"], { encoding: "utf8" }).trim();
    const conf = `\uFEFF[dav]\ntype = webdav\nurl = https://127.0.0.1:${port}\nuser = me\npass = ${obscured}\n\n[vault]\ntype = crypt\nremote = dav:\npassword = ${obscured}\n`;
    objects.rclone = { "rclone.conf": conf.replaceAll("\n", "\r\n") };
    await eventually(async () => expect(log).toMatch(/started on/));
  }, 30_000);
  afterAll(async () => {
    await kill(server);
    authority.remove();
    rmSync(root, { recursive: true });
  });

  /** Runs a container of a pod, with folders in the place of its mounts. */
  function run({ volumes }: Json, { command, env, volumeMounts, workingDir }: Json) {
    const pod = mkdtempSync(join(root, "pod-"));
    for (const { name, mountPath } of volumeMounts) {
      mkdirSync(join(pod, mountPath), { recursive: true });
      const { secret, configMap } = volumes.find((volume: Json) => volume.name === name);
      for (const [key, text] of Object.entries(objects[secret?.secretName ?? configMap?.name] ?? {}))
        writeFileSync(join(pod, mountPath, key), text);
    }
    const cwd = join(pod, workingDir);
    writeFileSync(join(cwd, "pod.unverified"), SNAPSHOT);
    const inPod = (text = "") => text.replaceAll("/etc/", `${pod}/etc/`);
    const variables = Object.fromEntries(env.map(({ name, value }: Json) => [name, inPod(value)]));
    const once = { RCLONE_RETRIES: "1", RCLONE_LOW_LEVEL_RETRIES: "1" };
    const all = { ...variables, ...once, POD_NAME: "pod", PATH: `${dirname(RCLONE!)}:/usr/bin:/bin` };
    return { cwd, ...spawnSync(command[0], command.slice(1).map(inPod), { cwd, env: all, encoding: "utf8" }) };
  }

  const specOf = (backup: object) => parseSpec({ name: "db", backup: { schedule: "@daily", ...backup } }).spec;

  function upload(backup: object) {
    const pod = (renderBackup(specOf(backup))[0]!.spec as Json).jobTemplate.spec.template.spec;
    return run(pod, pod.containers[0]);
  }

  function fetch(snapshot: string) {
    const spec = specOf({ restore: { snapshot, from: { remote } } });
    const job: Json = renderTrialJob(spec, {
      id: "1",
      from: { snapshot, place: spec.backup!.restore!.from! },
      clientCa: "",
    });
    return run(job.spec.template.spec, job.spec.template.spec.initContainers[0]);
  }

  test("a snapshot is stored encrypted, takes the place of the last one, and comes back whole", async () => {
    const backup = { remote, retention: { count: 1 } };
    const [, first] = /^saved (\S+)\n$/.exec(upload(backup).stdout)!;
    // Names have whole seconds.
    await new Promise((resolve) => setTimeout(resolve, 1000));
    const [, second, deleted] = /^saved (\S+)\ndeleted (\S+)\n$/.exec(upload(backup).stdout)!;
    expect(deleted).toBe(first);
    const files = readdirSync(stored, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
    expect(files.map(({ parentPath, name }) => readFileSync(join(parentPath, name)).includes(DATA))).toEqual([false]);
    expect(readFileSync(join(fetch(second!).cwd, second!))).toEqual(SNAPSHOT);
    expect(fetch(first!)).toMatchObject({
      status: 1,
      stdout: `there is no snapshot ${first}. The newest ones: ${second} \n`,
    });
  }, 60_000);

  test("a snapshot is fetched from a server that can be reached only seconds later", async () => {
    const [, name] = /^saved (\S+)\n$/.exec(upload({ remote }).stdout)!;
    await kill(server);
    server = spawn("sh", ["-c", 'sleep 8; exec "$@"', "sh", ...server.spawnargs]);
    const { cwd, stderr } = fetch(name);
    expect(stderr).toContain("connection refused");
    expect(readFileSync(join(cwd, name))).toEqual(SNAPSHOT);
  }, 60_000);

  test("without the CA, nothing is uploaded", () => {
    const { status, stderr } = upload({ remote: { ...remote, ca: undefined } });
    expect([status, stderr]).toEqual([1, expect.stringContaining("certificate signed by unknown authority")]);
  }, 60_000);
});
