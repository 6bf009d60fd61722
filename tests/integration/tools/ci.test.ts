import { execFileSync, type SpawnSyncReturns, spawnSync } from "node:child_process";
import { globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join, relative } from "node:path";
import { none, type Tally } from "../../../tools/tally";

const root = join(__dirname, "../../..");
const folder = mkdtempSync(join(tmpdir(), "etcd-ci-"));
afterAll(() => rmSync(folder, { recursive: true }));
jest.setTimeout(120_000);

const node = (...args: string[]): string =>
  execFileSync(process.execPath, args, { cwd: root, encoding: "utf8", stdio: "pipe" });
const filesOf = (pattern: string): string[] => globSync(`tests/${pattern}.test.ts`, { cwd: root });

describe("the halves of CI", () => {
  type Half = Record<string, { files?: string[]; projects?: string[] }>;
  let first: string[];
  let second: string[];

  /** The files of a half, and the names of its suites that have none. */
  function piecesOf(half: Half): string[] {
    return Object.entries(half).flatMap(([name, { files, projects }]) => {
      if (!projects) return files ?? [name];
      const listed = node("node_modules/jest/bin/jest.js", "--listTests", "--json", "--selectProjects", ...projects);
      return [...JSON.parse(listed).map((path: string) => relative(root, path)), ...(files ?? [])];
    });
  }

  beforeAll(() => {
    const script = `console.log(JSON.stringify(await import("./tools/testing/halves.ts")))`;
    const { FIRST_HALF, SECOND_HALF } = JSON.parse(node("--input-type=module", "-e", script));
    [first, second] = [piecesOf(FIRST_HALF), piecesOf(SECOND_HALF)];
  });

  test("together run everything but the long suites, and nothing twice", () => {
    const files = [
      "unit/**/*",
      "simulation/**/!(precautions|client-promises|limits|put-back-hosts|revocation-drivers|removed-access)",
      "integration/!(monitoring|install|fetch)/**/*",
      "hosts/ssh/**/!(*-full)",
      "hosts/adoption/one-layout",
      "e2e/{,faults/}!(*-full)",
    ].flatMap(filesOf);
    expect([...first, ...second].sort()).toEqual(["lint", "typecheck", ...files].sort());
  });

  test("the first has unit tests, some of the simulation, and only one file that needs tools", () => {
    const some = [...filesOf("unit/engine/safety/*"), "tests/simulation/faults.test.ts"];
    expect(first).toEqual(expect.arrayContaining(some));
    const others = first.filter((piece) => !/^tests\/(unit|simulation)\//.test(piece));
    expect(others).toEqual(["lint", "typecheck", "tests/e2e/three-members.test.ts"]);
  });
});

describe(".ci/run", () => {
  const leaves = (tally: Partial<Tally>): string => `echo '${JSON.stringify({ ...none, ...tally })}' > "\${2#TALLY=}"`;

  /** With a `make` whose two targets are these commands. */
  function ci(test: string, rest: string, ...args: string[]): SpawnSyncReturns<string> {
    const script = `#!/bin/sh\necho "ran $1"\ncase $1 in test) ${test};; test-rest) ${rest};; esac\n`;
    writeFileSync(join(folder, "make"), script, { mode: 0o755 });
    const env = { ...process.env, PATH: [folder, process.env.PATH].join(delimiter) };
    return spawnSync(join(root, ".ci/run"), args, { env, encoding: "utf8" });
  }

  test.each([
    ["passes", leaves({ passed: 2 }), 0, "5 passed, 0 failed"],
    ["fails", `${leaves({ passed: 2, failures: ["lint"] })}; exit 2`, 1, "FAILED lint\n5 passed, 1 failed"],
    ["crashes", "exit 2", 1, "FAILED make test has left no result\n3 passed, 1 failed"],
    ["runs nothing", `${leaves({})}; exit 2`, 1, "FAILED make test has ended with 2\n3 passed, 1 failed"],
  ])("runs and counts both halves if the first %s", (_, first, status, end) => {
    expect(ci(first, leaves({ passed: 3 }))).toMatchObject({ status, stdout: `ran test\nran test-rest\n${end}\n` });
  });

  test("fails if the second half does", () => {
    expect(ci(leaves({ passed: 2 }), `${leaves({ failures: ["hosts"] })}; exit 2`).status).toBe(1);
  });

  test("does not go on after a signal", () => {
    const run = ci("sleep 1; kill $PPID; exec sleep 300", leaves({ passed: 3 }));
    expect(run).toMatchObject({ status: 1, stdout: "ran test\n" });
  });

  test("refuses a skipped test as the gate of a patch", () => {
    const skips = leaves({ passed: 1, skipped: 1 });
    expect([ci(skips, skips).status, ci(skips, skips, "--no-skips").status]).toEqual([0, 1]);
  });
});
