import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { Testing } from "cdk8s";
import { run as synth } from "../../../commands/synth/command";
import { readPiped, run as timeline } from "../../../commands/timeline/command";
import { run as update } from "../../../commands/update/command";
import { LIMITS } from "../../../config";
import { EtcdCluster } from "../../../construct";
import { Authority } from "../../simulation/world/pki";
import { captured } from "./captured";

const folder = mkdtempSync(join(tmpdir(), "limits-"));
afterAll(() => rmSync(folder, { recursive: true }));
let count = 0;

function file(content?: string): string {
  const path = join(folder, String(++count));
  if (content !== undefined) writeFileSync(path, content);
  return path;
}

const stack = (lines = "") => file(`config:\n  etcd:tls: {issuerRef: {name: ca}}\n${lines}`);
const nested = (depth: number): string => "[".repeat(depth) + "]".repeat(depth);
const CA = Authority.root("ca").certificate;

describe.each([
  ["pulumi-etcd-synth", (path, args) => captured((streams) => synth([path, ...args], streams))],
  ["pulumi-etcd-update", (path, args) => captured((streams) => update(["--stack", path, ...args], streams))],
])("%s refuses", (_, run) => {
  test.each([
    ["an endless file", () => ["/dev/zero"], "/dev/zero: is larger than the limit of 4 MiB."],
    ["a directory", () => [folder], "cannot be read: EISDIR"],
    ["an alias in itself", () => [stack("  etcd:pod: &pod {spec: *pod}\n")], "etcd:pod.spec: contains itself."],
    ["deep YAML", () => [stack(`  etcd:pod: ${nested(1e6)}\n`)], ":3: is nested more than 64 levels deep."],
    ["deep JSON in a string", () => [stack(`  etcd:pod: "${nested(1e5)}"\n`)], "etcd:pod[0][0][0]: is nested more"],
    ["a long list", () => [stack(`  etcd:extraEnv: [${"1,".repeat(1e6)}]\n`)], "more than 20000 entries"],
    ["endless CAs", () => [stack(), "--ca", "/dev/zero"], "/dev/zero: is larger than the limit of 1 MiB."],
  ])("%s", async (_name, argsOf, message) => {
    const [path, ...args] = argsOf();
    const { code, error } = await run(path, ["--lock", file(), ...args]);
    expect([code, error]).toEqual([1, expect.stringContaining(message)]);
  });
});

test("a lock file that is endless or too deep is refused", async () => {
  const [path, lock] = [stack(), file()];
  const render = (...args) => captured((streams) => synth([path, "--lock", ...args], streams));
  expect((await render(lock, "--new")).code).toBe(0);
  const deep = file(readFileSync(lock, "utf8").replace(/}\s*$/, `, "x": ${nested(1e5)}}`));
  expect((await render(deep)).error).toMatch(/is nested more than 100 levels deep.*--write-lock/);
  expect((await render("/dev/zero")).error).toContain("/dev/zero is larger than the limit of 32 MiB");
});

describe("the construct refuses, and writes no lock file:", () => {
  const cyclic: Record<string, unknown> = {};
  cyclic.spec = { containers: [cyclic] };
  const doubled = Array.from({ length: 40 }).reduce((inner) => [inner, inner], "x");
  const users = (length, permissions = 0) => ({
    secretName: "root",
    users: Array.from({ length }, (_, n) => ({
      name: `user-${n}`,
      secretName: `user-${n}`,
      permissions: Array.from({ length: permissions }, (_, k) => ({ key: `/${k}` })),
    })),
  });

  test.each([
    [{ pod: cyclic }, "pod.spec.containers[0]: contains itself"],
    [{ extraEnv: doubled }, "extraEnv[0]: makes the input larger than 4 MiB"],
    [{ ca: CA.repeat(LIMITS.certificateSize / 400) }, "holds more than the limit of 1 MiB"],
    [{ auth: users(1001) }, "auth.users: has 1001 users, but the limit is 1000"],
    [{ auth: users(101, 100) }, "auth.users: has 10100 permissions, but the limit is 10000"],
    [{ extraEnv: [{ name: "A", value: "a".repeat(131_072) }] }, "together with extraEnv"],
    [
      { service: { annotations: { a: "a".repeat(262_000) } } },
      "service: Service etcd would have 258 KiB of annotations",
    ],
    [
      {
        tls: { issuerRef: { name: "ca" } },
        ca: Array.from({ length: 201 }, (_, n) => Authority.root(`${n}`).certificate).join(""),
      },
      "the trust bundle would have 201 CAs",
    ],
    [
      {
        tls: {
          issuerRef: { name: "ca" },
          trustedCAs: [{ pem: Array.from({ length: 201 }, (_, n) => Authority.root(`${n}`).certificate).join("") }],
        },
      },
      "the trust bundle would have 201 CAs",
    ],
  ])("%#", (props, message) => {
    const lock = file();
    expect(() => new EtcdCluster(Testing.chart(), "etcd", { ...props, lock, new: true })).toThrow(message);
    expect(existsSync(lock)).toBe(false);
  });
});

test.each([
  [() => ["/dev/zero"], () => undefined, "/dev/zero: is larger than the limit of 64 MiB"],
  [() => [file(`{"a": ${nested(1e5)}}`)], () => undefined, "the output a is nested more than 100 levels deep"],
  [
    () => [],
    () => readPiped(Readable.from(Array(1e4).fill(Buffer.alloc(65_536)))),
    "the input is larger than the limit",
  ],
])("the timeline refuses: %#", async (args, input, message) => {
  const { code, error } = await captured((streams) => timeline(args(), { ...streams, input }));
  expect([code, error]).toEqual([1, expect.stringContaining(message)]);
});
