import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Host } from "../../../engine/adapters/hosts/host";
import { inspectScript, SECTION } from "../../../engine/adapters/hosts/scripts";
import type { Ssh } from "../../../engine/adapters/hosts/ssh";
import type { LivePod } from "../../../engine/ports";
import { hosts, place } from "./one-host";

const folder = mkdtempSync(join(tmpdir(), "log-file-"));
afterAll(() => rmSync(folder, { recursive: true }));

const FAILED = "ActiveState=activating\nSubState=auto-restart\nResult=exit-code\nExecMainStatus=1\n";
const STOPPED = "ActiveState=inactive\nSubState=dead\nResult=success\nExecMainStatus=0\n";
const FATAL = '{"level":"fatal","msg":"discovery failed","error":"address already in use"}\n';
const STARTED = "Tue 2020-01-07 10:00:00 UTC";

/** The state of the host is made up, and the script that reads the file runs in a real shell. */
function podWith(file: string, service = FAILED): Promise<LivePod | undefined> {
  const unit = `Environment="PULUMI_ETCD_TEMPLATE_HASH=abc"\nExecStart=/usr/local/bin/etcd \\\n  --log-outputs=${file}\n`;
  const systemctl = `systemctl() { case $* in *Timestamp*) echo "ExecMainStartTimestamp=${STARTED}" ;; *) echo "${service}" ;; esac; }\n`;
  const sections = Object.entries({ service, unit, next: unit }).map(([name, text]) => `${SECTION}${name}\n${text}`);
  const run = async (script: string): Promise<string> =>
    script === inspectScript(hosts) ? sections.join("") : String(execFileSync("sh", { input: systemctl + script }));
  return new Host({ run } as unknown as Ssh, place, 0, hosts, false).pod();
}

function logFile(name: string, content = FATAL): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

test("the reason why a member has ended is in its log file", async () => {
  const { trouble, failure } = (await podWith(logFile("etcd.log")))!;
  for (const text of [trouble, failure?.cause]) expect(text).toMatch(/: discovery failed: address already in use$/);
});

test("a file that the last process has not written to gives no reason", async () => {
  const file = logFile("old.log");
  utimesSync(file, new Date("2020-01-06"), new Date("2020-01-06"));
  expect((await podWith(file))?.trouble).toMatch(/exit status 1$/);
});

test("a member that was stopped has not failed, whatever is in the file", async () => {
  expect((await podWith(logFile("stopped.log"), STOPPED))?.failure?.cause).toBe("the service is stopped");
});

test("a missing file, a link, and lines that are not from etcd are not shown", async () => {
  symlinkSync(logFile("target.log"), join(folder, "link.log"));
  for (const file of [join(folder, "missing.log"), join(folder, "link.log"), logFile("other.log", "other text\n")])
    expect((await podWith(file))?.trouble).toMatch(/exit status 1$/);
});
