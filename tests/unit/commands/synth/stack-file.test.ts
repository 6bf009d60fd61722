import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { rawConfig } from "../../../../commands/synth/stack-file";
import { parseSpec } from "../../../../config";

const folder = mkdtempSync(join(tmpdir(), "stack-file-"));
afterAll(() => rmSync(folder, { recursive: true }));

function read(content: string | Buffer) {
  writeFileSync(join(folder, "stack.yaml"), content);
  return parseSpec(rawConfig(join(folder, "stack.yaml"))).spec;
}

const STACK =
  "# orders\nconfig:\n  etcd:replicas: 5\n  etcd:pod:\n    annotations:\n      note: |\n        a\n        b\n";
const utf16 = Buffer.from(`\uFEFF${STACK}`, "utf16le");

test.each([
  ["CR", STACK.replaceAll("\n", "\r")],
  ["CRLF", STACK.replaceAll("\n", "\r\n")],
  ["a byte order mark", `\uFEFF${STACK}`],
  ["UTF-16, as PowerShell writes it", utf16],
  ["UTF-16 in the other byte order", Buffer.from(utf16).swap16()],
])("a stack file with %s is read", (_, content) => {
  expect(read(content)).toEqual(parseSpec({ replicas: 5, pod: { annotations: { note: "a\nb\n" } } }).spec);
});

test.each([
  "hunter2: x",
  '"hunter2',
  "*hunter2",
  "|hunter2",
  '"\\uhunter2"',
  "{ a: hunter2",
  "!!hunter2! x",
  "'a' hunter2",
])("the error of a file with the value %s quotes nothing of it", (value) => {
  const content = `config:\n  etcd:token: ${value}\n`;
  expect(() => read(content)).toThrow(/is not valid YAML: \w|etcd:token: is not a known/);
  expect(() => read(content)).not.toThrow(/hunt/);
});

test("a syntax error has its place", () => {
  expect(() => read("config:\r  etcd:name: a\r  etcd:name: b\r")).toThrow("must be unique at line 3, column 3");
});
