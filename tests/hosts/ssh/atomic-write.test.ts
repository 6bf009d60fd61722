import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { putTogether } from "../../../engine/adapters/hosts/atomic-write";
import { PUT, shellScript } from "../../../manifests";

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "etcd's $leaf "));
  for (const name of ["tls.crt", "tls.key"]) writeFileSync(join(folder, name), "old\n");
});
afterEach(() => rmSync(folder, { recursive: true }));

function replace(before: string[], key = "new") {
  const owner = String(process.getuid());
  const files = [
    { path: join(folder, "tls.crt"), mode: "0644", owner, content: "new" },
    { path: join(folder, "tls.key"), mode: "0640", owner, content: key },
  ];
  const input = shellScript([...PUT, ...before, ...putTogether(folder, files)]);
  return spawnSync("sh", { input, cwd: folder, encoding: "utf8" });
}

const contents = () => readdirSync(folder).map((name) => readFileSync(join(folder, name), "utf8"));

test("a certificate and its key match after every command that moves a file", () => {
  const { status, stdout } = replace(['mv() { command mv "$@"; echo $(cat tls.crt tls.key); }']);
  expect(status).toBe(0);
  expect([...new Set(stdout.trim().split("\n"))]).toEqual(["old old", "new new"]);
  expect(contents()).toEqual(["new\n", "new\n"]);
  expect(statSync(join(folder, "tls.key")).mode & 0o777).toBe(0o640);
});

test("if there is room for the certificate but not for its key, both stay as they were", () => {
  const { status, stderr } = replace(["ulimit -c 0", "ulimit -f 1"], "k".repeat(2000));
  expect(status).toBe(1);
  expect(stderr).toContain("tls.key was not written");
  expect(contents()).toEqual(["old\n", "old\n"]);
});
