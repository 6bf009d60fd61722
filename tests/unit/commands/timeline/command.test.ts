import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { run } from "../../../../commands/timeline/command";
import { captured } from "../captured";
import { REISSUE, recorded, WRITES } from "./fixtures";

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "timeline-"));
});
afterAll(() => rmSync(folder, { recursive: true }));

const timeline = (...args: string[]) => piped(undefined, ...args);

const piped = (input: string | undefined, ...args: string[]) =>
  captured((streams) => {
    const pipe = () => (input === undefined ? undefined : Promise.resolve(input));
    return run(args, { ...streams, input: pipe });
  });

function file(name: string, content: string): string {
  const path = join(folder, name);
  writeFileSync(path, content);
  return path;
}

test("draws a recorded operation with its writes", async () => {
  const { code, out } = await timeline(REISSUE, "--writes", WRITES);
  expect(code).toBe(0);
  expect(out).toMatch(/reissued in 83\.0 s.*1493, none failed/s);
});

test("-o writes the page into a file", async () => {
  const path = join(folder, "page.html");
  expect(await timeline(REISSUE, "-o", path)).toEqual({ code: 0, out: "", error: "" });
  expect(readFileSync(path, "utf8")).toMatch(/^<!doctype html>[\s\S]*<\/html>\n$/);
});

test("the operation itself can be the input, by a pipe", async () => {
  const { code, out } = await piped(JSON.stringify(recorded().lastOperation));
  expect(code).toBe(0);
  expect(out).toContain("Certificates were reissued");
});

describe("of several clusters", () => {
  const both = () => file("both.json", JSON.stringify({ orders: recorded(), users: recorded() }));

  test("one must be chosen", async () => {
    expect((await timeline(both())).error).toContain("--operation: orders.lastOperation, users.lastOperation");
    expect((await timeline(both(), "--operation", "users")).error).toContain(
      "the output users has no operation. Use one of: orders.lastOperation, users.lastOperation",
    );
  });

  test("the chosen one is drawn", async () => {
    expect((await timeline(both(), "--operation", "users.lastOperation")).out).toContain("users.lastOperation");
  });
});

test.each([
  [
    "no JSON",
    "Error: no stack selected",
    "the input is not JSON. It must be the output of `pulumi stack output --json`",
  ],
  ["nothing", "", "the input is empty. "],
  ["a stack without a cluster", '{"url":"https://example.org"}', "the input has no operation of an etcd cluster"],
  ["a secret output", '{"lastOperation":"[secret]"}', "the input has no operation of an etcd cluster"],
])("%s as input is an error", async (name, content, message) => {
  const { code, out, error } = await timeline(file(name, content));
  expect([code, out]).toEqual([1, ""]);
  expect(error).toContain(message);
});

describe("--writes", () => {
  const withWrites = (content: string) => timeline(REISSUE, "--writes", file("writes", content));
  const at = Date.parse(recorded().lastOperation.completedAt) - 1000;

  test("takes both forms of time, and ignores half a line at the end", async () => {
    const lines = [
      { at, ms: 12 },
      { at: new Date(at).toISOString(), ms: 480, ok: false },
    ].map((each) => JSON.stringify(each));
    const { out } = await withWrites(`${lines.join("\n")}\n{"at": 17`);
    expect(out).toContain("<dd>2, 1 failed</dd>");
    expect(out).toContain("<dd>0.5 s</dd>");
  });

  test("names the line that is wrong", async () => {
    const { code, error } = await withWrites(`${JSON.stringify({ at, ms: 12 })}\n{"latency": 12}\n`);
    expect([code, error]).toEqual([1, expect.stringMatching(/writes:2: a write must look like /)]);
  });

  test("refuses the log of another time", async () => {
    const { code, error } = await withWrites('{"at": "2020-01-01T00:00:00Z", "ms": 12}\n');
    expect([code, error]).toEqual([1, expect.stringContaining("no write was started during the operation")]);
  });
});

test("no input, a missing file and an unknown option are errors", async () => {
  expect((await timeline()).error).toContain("the outputs of one stack are needed");
  expect((await timeline(join(folder, "missing"))).error).toContain("no such file");
  expect((await timeline("--nonsense")).error).toContain("Usage:");
});
