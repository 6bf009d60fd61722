import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { kubeDbDefinition } from "../../../tools/cluster/petset-definition";

const tools = join(__dirname, "../../../tools");
const folder = mkdtempSync(join(tmpdir(), "etcd-test-run-"));
afterAll(() => rmSync(folder, { recursive: true }));

test("a tool that cannot be made fails the tests that need it", () => {
  writeFileSync(join(folder, "apt-get"), "#!/bin/sh\necho no such package >&2\nexit 1\n", { mode: 0o755 });
  const env = { ...process.env, XDG_CACHE_HOME: folder, PATH: [folder, process.env.PATH].join(delimiter) };
  const run = spawnSync(process.execPath, [join(tools, "test.ts"), "hosts"], { env, encoding: "utf8" });
  expect(run).toMatchObject({ status: 1, stdout: "FAILED hosts\n0 passed, 1 failed\n" });
  expect(run.stderr).toMatch(/hosts: FAILED.*no such package/s);
});

test("an unknown suite is refused before any other runs", () => {
  const run = spawnSync(process.execPath, [join(tools, "test.ts"), "lint", "unti"], { encoding: "utf8" });
  expect(run).toMatchObject({ status: 2, stdout: "" });
  expect(run.stderr).toMatch(/"unti" is not a suite.* unit,/);
});

test("a folder without KubeDB's definition is refused instead of being passed over", () => {
  expect(() => kubeDbDefinition(folder)).toThrow(`PULUMI_ETCD_CRDS is "${folder}", but there is no`);
  expect(kubeDbDefinition("")).toBeUndefined();
});

test("a command in the background has the lowest priority, and Ctrl-C ends it with its children", async () => {
  const script = `
    const { spawnInBackground } = await import(${JSON.stringify(join(tools, "background.ts"))});
    // Holds the caller just after the start, as a busy machine can, so that the signal arrives there.
    const foreground = { then: () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1000) };
    spawnInBackground(["sh", "-c", "sleep 300 & nice; wait"], { stdio: "inherit" }, foreground);`;
  const parent = spawn(process.execPath, ["--input-type=module", "-e", script]);
  const [printed] = await once(parent.stdout, "data");
  parent.kill("SIGINT");
  // `sleep` holds the pipe open for as long as it lives.
  expect(await once(parent, "close")).toEqual([null, "SIGINT"]);
  expect(String(printed)).toBe("19\n");
}, 120_000);

test("a report follows a long output, even if the reader of the pipe is slow", () => {
  const script = `
    const { report } = await import(${JSON.stringify(join(tools, "progress.ts"))});
    process.stderr.write("line\\n".repeat(100_000));
    report("the result");`;
  const pipeline = '"$0" --input-type=module -e "$1" 2>&1 | { read -r first; sleep 1; tail -n 2; }';
  expect(String(spawnSync("sh", ["-c", pipeline, process.execPath, script]).stdout)).toBe("line\nthe result\n");
});

test("every end-to-end file belongs to a suite of the release", () => {
  const script = `
    const { SUITES } = await import(${JSON.stringify(join(tools, "testing/suites.ts"))});
    console.log(JSON.stringify(Object.values(SUITES).flatMap(({ files = [] }) => files)));`;
  const listed = JSON.parse(spawnSync(process.execPath, ["--input-type=module", "-e", script]).stdout);
  const all = globSync("tests/{e2e,hosts/adoption,hosts/faults}/**/*.test.ts", { cwd: join(tools, "..") });
  expect(new Set(listed)).toEqual(new Set(all.filter((file) => !file.includes("/states/"))));
});
