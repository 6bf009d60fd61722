import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts, EtcdIssuer } from "../../../components";
import { FIXED_SDK, loggingSdks } from "../../../components/options/logging-sdks";

// Jest's `require.cache` cannot be written, so the cases say which files are loaded.
let mockLoaded: string[] = [];
jest.mock("../../../components/options/logging-sdks", () => {
  const real = jest.requireActual("../../../components/options/logging-sdks");
  return { ...real, loggingSdks: () => real.loggingSdks(mockLoaded) };
});
jest.setTimeout(60_000);

const project = mkdtempSync(join(tmpdir(), "pulumi-etcd-sdks-"));
afterAll(() => rmSync(project, { recursive: true }));

/** A copy of the SDK that has only its version, in a folder of another name. Returns its only module. */
function install(version: string): string {
  const folder = join(project, "node_modules", `uses-${version}`, "node_modules", "sdk");
  mkdirSync(join(folder, "runtime"), { recursive: true });
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "@pulumi/pulumi", version }));
  writeFileSync(join(folder, "runtime", "resource.js"), "");
  return join(folder, "runtime", "resource.js");
}

describe("the copies of the SDK", () => {
  test.each([
    ["3.99.0", true],
    ["v3.214.0", true],
    ["3.276.0", true],
    ["3.278.0-alpha.x1", true],
    ["3.278.0", false],
    ["3.1000.0", false],
    ["4.0.0", false],
  ])("%s logs secrets: %s", (version, logs) => {
    mockLoaded = [install(version)];
    expect(loggingSdks()).toHaveLength(logs ? 1 : 0);
  });

  test("that of the lock file does not, and one without a package.json is skipped", () => {
    mockLoaded = [require.resolve("@pulumi/pulumi/runtime/resource"), "/bundle/runtime/resource.js"];
    expect(loggingSdks()).toEqual([]);
  });
});

const COMPONENTS: [string, () => unknown][] = [
  ["EtcdCluster", () => new EtcdCluster("db", {})],
  ["EtcdHosts", () => new EtcdHosts("vms", { hosts: [{ name: "a", address: "10.240.0.10" }] })],
  ["EtcdIssuer", () => new EtcdIssuer("ca", { namespace: "a" })],
];

test.each(COMPONENTS)(
  "%s refuses an old copy before it registers a resource or reads the state",
  async (_, declare) => {
    mockLoaded = [install("3.276.0")];
    const [newResource, call] = [jest.fn(), jest.fn()];
    await pulumi.runtime.setMocks({ newResource, call }, "etcd", "test", false, "acme");
    expect(declare).toThrow(pulumi.RunError);
    expect(declare).toThrow(/uses-3\.276\.0\/node_modules\/sdk = 3\.276\.0: must be 3\.278\.0 or later.*npm update/s);
    await pulumi.runtime.waitForRPCs();
    expect([...newResource.mock.calls, ...call.mock.calls]).toEqual([]);
  },
);

/** Runs a program with the built package in a process of its own. It prints the steps that it gets past, and its error. */
function stepsOf(version: string, steps: string[]): string {
  const script = `
    const pulumi = require("@pulumi/pulumi");
    const steps = {
      package: () => require("./dist/components"),
      copy: () => import(${JSON.stringify(install(version))}),
      resource: () => new pulumi.ComponentResource("shop:index:Secret", "a"),
    };
    pulumi.runtime.setMocks({ newResource: () => ({ state: {} }) }).then(() => pulumi.runtime.runInPulumiStack(async () => {
      try {
        for (const step of ${JSON.stringify(steps)}) console.log((await steps[step](), step));
      } catch (error) {
        console.log(error.message);
      }
    }));`;
  return String(execFileSync(process.execPath, ["-e", script], { cwd: join(__dirname, "../../..") }));
}

test("the import of the package refuses a copy that is already loaded", () => {
  expect(stepsOf("3.250.0", ["copy", "package"])).toMatch(/^copy\n\S+ = 3\.250\.0: must be/);
});

test("a copy that is loaded later is refused at the next resource, until it is upgraded", () => {
  const steps = ["package", "copy", "resource"];
  expect(stepsOf("3.250.0", steps)).toMatch(/^package\ncopy\n\S+ = 3\.250\.0: must be/);
  expect(stepsOf(FIXED_SDK, steps)).toBe("package\ncopy\nresource\n");
});

test("package.json allows no copy that is refused", () => {
  expect(require("../../../package.json").dependencies["@pulumi/pulumi"]).toBe(`^${FIXED_SDK}`);
});
