import { minorOf, minorsBetween, nextMinor, parseHosts, parseSpec } from "../../../config";
import { flagProblem } from "../../../config/rules/etcd-flags";
import { BRIDGE, renderWorkload, TLS } from "../../../manifests";
import { between, type Raw, refusals, spec } from "./between";
import { problemsOf } from "./problems-of";

const issuerRef = { name: "ca" };
const tls = { issuerRef };

test("minor releases are computed from versions", () => {
  expect(minorOf("3.7.3-rc.1")).toBe("3.7");
  expect(minorOf("not a version")).toBe("0.0");
  expect(nextMinor("3.9")).toBe("3.10");
  expect(minorsBetween("3.9", "3.10")).toBe(1);
  expect(minorsBetween("3.7", "3.5")).toBe(-2);
  expect(minorsBetween("3.7", "4.0")).toBe(Number.POSITIVE_INFINITY);
});

test("the default is the current release", () => {
  const { version, image } = parseSpec({}).spec;
  expect([version, image]).toEqual(["3.7.5", "quay.io/coreos/etcd:v3.7.5"]);
});

describe("from one version to another", () => {
  test.each([
    ["3.5.20", "3.5.36"],
    ["3.5.36", "3.5.20"],
    ["3.5.26", "3.6.17"],
    ["3.5.36", "3.6.0"],
    ["3.6.11", "3.7.3"],
    ["3.7.3", "3.6.17"],
    ["3.6.17", "3.5.36"],
    // etcd 3.8 is not known yet, but it comes after 3.7.
    ["3.7.0", "3.8.0"],
  ])("%s -> %s is accepted", (from, to) => {
    expect(between({ version: from }, { version: to }).kind).toBe("template");
  });

  test.each([
    ["3.5.36", "3.7.3", /one minor release at a time/, "Go to 3.6.18 first"],
    ["3.7.3", "3.5.36", /one minor release at a time/, "Go to 3.6.18 first"],
    ["3.7.3", "4.0.0", /one minor release at a time/, "Go to 3.8 first"],
    ["3.5.25", "3.6.17", /requires 3\.5\.26 or later.*current version is 3\.5\.25/, "Go to 3.5.37 first"],
    ["3.6.10", "3.7.3", /requires 3\.6\.11 or later.*current version is 3\.6\.10/, "Go to 3.6.18 first"],
  ])("%s -> %s is refused", (from, to, rule, fix) => {
    expect(refusals({ version: from }, { version: to })).toEqual([
      { path: "etcd:version", value: to, rule: expect.stringMatching(rule), fix },
    ]);
  });

  test.each<[string, Raw, Raw, string]>([
    ["TLS is added", {}, { tls }, "etcd:tls"],
    ["TLS is removed", { tls }, {}, "etcd:tls"],
    ["the issuer changes", { tls }, { tls: { issuerRef: { name: "other" } } }, "etcd:tls.issuerRef.name"],
    ["certificates are rotated", { tls }, { tls: { issuerRef, rotate: "1" } }, "etcd:tls.rotate"],
    [
      "a setting of the TLS protocol changes",
      { tls },
      { tls: { issuerRef, client: { auth: "none" } } },
      "etcd:tls.client.auth",
    ],
  ])("a new minor release is refused in the same update if %s", (_, old, next, other) => {
    const problem = { path: "etcd:version", value: "3.7.3", fix: `Change it in one update and ${other} in another` };
    expect(refusals({ ...old, version: "3.6.17" }, { ...next, version: "3.7.3" })).toMatchObject([problem]);
    expect(refusals({ ...old, version: "3.7.0" }, { ...next, version: "3.7.3" })).toEqual([]);
  });

  test("a new minor release is accepted together with flags, because some flags have new names in it", () => {
    const old = { version: "3.6.17", extraArgs: { "experimental-memory-mlock": true } };
    expect(between(old, { version: "3.7.3", extraArgs: { "memory-mlock": true } }).kind).toBe("template");
  });
});

describe("image and version", () => {
  test("an image tag of another minor release is refused", () => {
    expect(problemsOf({ version: "3.6.17", image: "quay.io/coreos/etcd:v3.5.36" })).toEqual([
      {
        path: "etcd:image",
        value: "quay.io/coreos/etcd:v3.5.36",
        rule: "has etcd 3.5.36, but etcd:version is 3.6.17: both must have the same minor version",
        fix: "Remove etcd:version if the image is right. Otherwise change or remove etcd:image",
      },
    ]);
  });

  test("an image tag of another patch release leads to a warning", () => {
    const { warnings } = parseSpec({ version: "3.6.1", image: "x/etcd:v3.6.2" });
    expect(warnings.map(({ path }) => path)).toEqual(["etcd:version"]);
  });

  test.each(["localhost/etcd:latest", `localhost/etcd@sha256:${"a".repeat(64)}`])(
    "%s has no version in its tag, so etcd:version is required",
    (image) => {
      const [problem] = problemsOf({ image });
      expect(problem).toMatchObject({ path: "etcd:version", rule: expect.stringContaining(image) });
      expect(problemsOf({ image, version: "3.6.17" })).toEqual([]);
    },
  );
});

describe("flags of each version", () => {
  const flag = (version: string, extraArgs: Raw) => problemsOf({ version, extraArgs })[0];

  test.each([
    ["3.7.3", "experimental-corrupt-check-time", "Write `corrupt-check-time`"],
    ["3.5.36", "corrupt-check-time", "Write `experimental-corrupt-check-time`"],
    ["3.7.3", "experimental-initial-corrupt-check", "Write `feature-gates: InitialCorruptCheck=true` or `=false`"],
    ["3.6.17", "enable-v2", expect.stringContaining("`etcdutl check v2store`")],
    ["3.7.3", "proxy-read-timeout", expect.stringContaining("the v2 proxy was removed")],
    ["3.5.36", "feature-gates", "Use the feature's `experimental-...` flag"],
    ["3.5.36", "log-format", "Remove it"],
    ["3.5.36", "max-learners", "Remove it"],
    ["3.7.3", "experimental-warning-unary-request-duration", "Write `warning-unary-request-duration`"],
    ["3.7.3", "snapshot-counts", "Did you mean `snapshot-count`?"],
    ["3.7.3", "qwertyuiop", "Write it as `etcd --help` prints it, or remove it"],
  ])("etcd %s exits on --%s", (version, name, fix) => {
    expect(flag(version, { [name]: "1" })).toEqual({
      path: `etcd:extraArgs.${name}`,
      value: ["snapshot-counts", "qwertyuiop"].includes(name) ? undefined : "1",
      rule: expect.stringMatching(/^is not a flag of etcd 3\.[567]/),
      fix,
    });
  });

  test.each([
    ["3.5.36", { "enable-v2": "false", "experimental-corrupt-check-time": "1h", proxy: "off" }],
    [
      "3.6.17",
      { "experimental-corrupt-check-time": "1h", "memory-mlock": "true", "feature-gates": "CompactHashCheck=true" },
    ],
    ["3.7.3", { "corrupt-check-time": "1h", "feature-gates": "PriorityRequest=true,AllBeta=false", vv: "1" }],
    // The new flags of 3.8 are not known yet, but removed flags will not return.
    ["3.8.0", { "a-flag-to-come": "1", "feature-gates": "ToCome=true" }],
  ])("etcd %s starts with %j", (version, extraArgs) => {
    expect(problemsOf({ version, extraArgs })).toEqual([]);
  });

  test("removed flags are refused in later releases, too", () => {
    expect(flag("3.8.0", { "experimental-memory-mlock": "true" })).toMatchObject({ fix: "Write `memory-mlock`" });
  });

  test.each([
    [
      "3.6.17",
      { "feature-gates": "FastLeaseKeepAlive=true" },
      /contains `FastLeaseKeepAlive`.*not a feature gate of etcd 3\.6/,
    ],
    ["3.7.3", { "feature-gates": "CompactHashCheck=true,Typo=true" }, /contains `Typo`/],
    ["3.6.17", { "v2-deprecation": "not-yet" }, /not a valid value in etcd 3\.6/],
    ["3.6.17", { "experimental-memory-mlock": "true", "memory-mlock": "true" }, /same option as memory-mlock/],
    [
      "3.6.17",
      { "experimental-compact-hash-check-enabled": "true", "feature-gates": "CompactHashCheck=true" },
      /same option as feature-gates/,
    ],
  ])("etcd %s exits with %j", (version, extraArgs, rule) => {
    expect(problemsOf({ version, extraArgs })).toMatchObject([{ rule: expect.stringMatching(rule) }]);
  });

  test("etcd's environment variables are refused, so they cannot set such a flag either", () => {
    const extraEnv = [{ name: "ETCD_EXPERIMENTAL_MEMORY_MLOCK", value: "true" }];
    expect(problemsOf({ extraEnv })).toMatchObject([{ path: "etcd:extraEnv[0].name" }]);
  });

  test("hosts have the same rules for flags", () => {
    const raw = { hosts: [{ name: "a", address: "10.0.0.1" }], extraArgs: { "experimental-memory-mlock": "true" } };
    expect(() => parseHosts(raw)).toThrow(/Write `memory-mlock`/);
    expect(() => parseHosts({ ...raw, version: "3.6.17" })).not.toThrow();
  });

  test.each(["3.5", "3.6", "3.7"] as const)("etcd %s has every flag that pulumi-etcd sets", (minor) => {
    const all = spec({
      tls: { issuerRef, minVersion: "TLS1.2", cipherSuites: ["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"] },
    });
    for (const stage of [BRIDGE, TLS]) {
      const { spec: workload } = renderWorkload(all, { stage, trustRevision: "r" }, { owner: "o" });
      const { args, command } = (workload as Workload).template.spec.containers[0]!;
      const flags = [...(command ?? []), ...(args ?? [])].filter((each) => each.startsWith("--"));
      expect(flags.length).toBeGreaterThan(15);
      expect(flags.map((each) => each.slice(2).split("=")[0]!).filter((name) => flagProblem(name, minor))).toEqual([]);
    }
  });
});

interface Workload {
  template: { spec: { containers: { args?: string[]; command?: string[] }[] } };
}
