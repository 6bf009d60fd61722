import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { preload } from "../../components/code-cache";

let folder: string;
const path = (name: string) => join(folder, name);
const CACHE = "answer.cjs.cache";

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "code-cache-"));
  cpSync(join(__dirname, "../../dist/components/code-cache.js"), path("preload.cjs"));
  writeSource("one");
});
afterEach(() => rmSync(folder, { recursive: true }));

function writeSource(answer: string): void {
  writeFileSync(path("answer.cjs"), `globalThis.loads++; exports.answer = () => "${answer}";`);
}

/** Loads the file in a new process, whose timers are due at once. `cached`: whether V8 took the bytecode. */
function run({ flags = [], ...options }: { flags?: string[]; env?: object } = {}) {
  const script = `
    const vm = require("node:vm");
    let cached = false;
    vm.Script = class extends vm.Script {
      constructor(...args) { super(...args); cached = this.cachedDataRejected === false; }
    };
    const due = [];
    globalThis.setTimeout = (call) => (due.push(call), { unref() {} });
    globalThis.loads = 0;
    require("./preload.cjs").preload(require.resolve("./answer.cjs"));
    const answer = require("./answer.cjs").answer();
    for (const call of due) call();
    console.log(JSON.stringify({ answer, cached, loads, saves: due.length > 0 }));`;
  const output = execFileSync(process.execPath, [...flags, "-e", script], {
    cwd: folder,
    env: {},
    ...options,
    encoding: "utf8",
    stdio: "pipe",
  });
  return JSON.parse(output);
}

const COMPILED = { answer: "one", cached: false, loads: 1, saves: true };
const CACHED = { answer: "one", cached: true, loads: 1, saves: false };

test("the second process runs the bytecode of the first", () => {
  expect([run(), run()]).toEqual([COMPILED, CACHED]);
  expect(readdirSync(folder).sort()).toEqual(["answer.cjs", CACHE, "preload.cjs"]);
});

test("a new source of the same length does not run as the old one", () => {
  run();
  writeSource("two");
  expect(run()).toEqual({ ...COMPILED, answer: "two" });
});

test.each([
  ["empty", () => Buffer.alloc(0)],
  ["cut off", (saved) => saved.subarray(0, -8)],
  ["changed within", (saved) => Buffer.from(saved.toString("latin1").replace("one", "two"), "latin1")],
])("a cache that is %s is replaced", (_, damage) => {
  run();
  writeFileSync(path(CACHE), damage(readFileSync(path(CACHE))));
  expect([run(), run()]).toEqual([COMPILED, CACHED]);
});

test("the cache of another V8 is replaced", () => {
  run({ flags: ["--allow-natives-syntax"] });
  expect([run(), run()]).toEqual([COMPILED, CACHED]);
});

test("a cache that cannot be written is no error, and leaves no part", () => {
  mkdirSync(path(CACHE));
  expect(run()).toEqual(COMPILED);
  expect(readdirSync(folder)).toHaveLength(3);
});

test("NODE_DISABLE_COMPILE_CACHE turns it off", () => {
  run();
  expect(run({ env: { NODE_DISABLE_COMPILE_CACHE: "1" } })).toEqual({ ...COMPILED, saves: false });
});

test("an error of the file reaches the caller", () => {
  writeFileSync(path("answer.cjs"), 'require("absent");');
  expect(run).toThrow(/Cannot find module 'absent'/);
});

test("under a test runner, the file is left to its require", () => {
  writeFileSync(path("answer.cjs"), 'throw new Error("loaded");');
  expect(() => preload(path("answer.cjs"))).not.toThrow();
});
