import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../../../../commands/update/command";
import { ApplyCommand } from "../../../../commands/update/shell";

const repository = join(__dirname, "../../../..");
const folder = mkdtempSync(join(tmpdir(), "update-"));
afterAll(() => rmSync(folder, { recursive: true }));

async function failure(...args) {
  const lines = [];
  expect(await run(args, { out: () => {}, error: (text) => lines.push(text) })).toBe(1);
  return lines.join("");
}

/** An app that describes these clusters as the construct does. */
function app(...names) {
  const lines = names.map((name) => JSON.stringify({ lock: join(folder, name), config: {} }));
  writeFileSync(join(folder, "sources"), lines.join("\n"));
  return ["--app", `cp ${join(folder, "sources")} "$PULUMI_ETCD_SOURCES"`];
}

test.each([
  [() => ["--apply", "kubectl", "apply"], "Put a command in quotes"],
  [() => ["--timeout", "30"], "must be a duration"],
  [() => ["--stack", "stack.yaml"], "--stack needs --lock"],
  [() => ["--expect-no-changes"], "needs --preview"],
  [() => [], "has no cdk8s.yaml"],
  [() => ["--app", "true"], "has no EtcdCluster"],
  [() => ["--app", "echo broken >&2; false"], "failed:\nbroken"],
  [() => app("a", "b"), "Pass --lock with one of"],
  [() => app("a", "a"), "Give each its own"],
  [() => [...app("a"), "--lock", "other"], "No cluster of the app has this lock file"],
])("a mistake is explained before the cluster is asked: %#", async (args, message) => {
  expect(await failure(...args())).toContain(message);
});

test("the description of a change stays text in the apply command", async () => {
  const [out, trap] = [join(folder, "out"), join(folder, "trap")];
  await new ApplyCommand(`printf %s "$ETCD_CHANGE" > ${out}`).run(`$(touch ${trap})`);
  expect([readFileSync(out, "utf8"), existsSync(trap)]).toEqual([`$(touch ${trap})`, false]);
  await expect(new ApplyCommand("exit 3").run("")).rejects.toThrow("exit code 3");
});

test.each(["synth", "timeline", "update"])(
  "%s ends normally if nobody reads its output",
  (name) => {
    const command = `sleep 1; "${process.execPath}" dist/commands/${name}/cli.js --help; echo "exit $?" >&2`;
    const options = { cwd: repository, encoding: "utf8" };
    expect(execFileSync("sh", ["-c", `{ { ${command}; } | true; } 2>&1`], options)).toBe("exit 0\n");
  },
  60_000,
);

test.each([
  ["SIGINT", "write", true],
  ["SIGTERM", "delete-others", false],
])(
  "%s during the step %s of a restore ends the process, after a word on how to go on",
  (signal, kind, areStopped) => {
    const script = `
      const { Terminal, onInterruption } = require("./dist/commands/update/terminal");
      const terminal = new Terminal(require("./dist/commands/shared").STANDARD_STREAMS);
      onInterruption(() => terminal.interrupted());
      for (const kind of ["stop", "${kind}"]) terminal.begin({ step: { during: "restore", kind } });
      setTimeout(() => {}, 50_000);
      process.kill(process.pid, "${signal}");`;
    const ended = spawnSync(process.execPath, ["-e", script], { cwd: repository, encoding: "utf8" });
    expect(ended).toMatchObject({ signal, stderr: expect.stringContaining("Run it again") });
    expect(/stay\s+stopped/.test(ended.stderr)).toBe(areStopped);
  },
  60_000,
);

test("the command does not load Pulumi", () => {
  const script =
    'require("./dist/commands/update/command"); console.log(Object.keys(require.cache).filter((file) => file.includes("@pulumi")).length)';
  expect(execFileSync(process.execPath, ["-e", script], { cwd: repository, encoding: "utf8" })).toBe("0\n");
});
