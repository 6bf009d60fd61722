import { classify, describeProblem, parseHosts, parseSpec, quotaOf } from "../../../../config";
import { problemsOf } from "../problems-of";

const hosts = [{ name: "a", address: "10.0.0.1" }];
const env = (name, value) => ({ extraEnv: [{ name, value }] });
const warningsOf = (raw) => parseSpec(raw).warnings.map(describeProblem);

describe("values of etcd's flags", () => {
  test.each([
    ["quota-backend-bytes", "8GB", "Write `8000000000`"],
    ["quota-backend-bytes", "8Gi", "Write `8589934592`"],
    ["max-request-bytes", "1.5 MiB", "Write `1572864`"],
    ["snapshot-count", "10,000", "Write `10000`"],
    ["snapshot-count", "1e5", "Write `100000`"],
    ["snapshot-count", "+5", "Write `5`"],
    ["snapshot-count", 1.5, "Write a plain number"],
    ["snapshot-count", -1, "at least 0"],
    ["max-concurrent-streams", 2 ** 32, "at most 4294967295"],
    ["max-request-bytes", 10, "bytes of at least 32"],
    ["bootstrap-defrag-threshold-megabytes", "1GB", "Write `1024`"],
    ["election-timeout", "2s", "Write `2000`"],
    ["heartbeat-interval", "100ms", "Write `100`"],
    ["heartbeat-interval", 0, "at least 1"],
    ["auth-token-ttl", "5m", "Write `300`"],
    ["watch-progress-notify-interval", 5, "Write `5s` if you mean seconds"],
    ["corrupt-check-time", "10 min", "Write `10m`"],
    ["auto-compaction-retention", "7d", "Write `168h`"],
    ["compact-hash-check-time", "0s", "more than 0"],
    ["enable-pprof", "yes", "Write `true`"],
    ["pre-vote", "off", "Write `false`"],
    ["log-level", "verbose", "Choose from `debug`"],
    ["auto-compaction-mode", "Periodic", "Did you mean `periodic`?"],
    ["tls-max-version", "1.3", "TLS1.3"],
    ["cors", "https://example.org", "with a port"],
    ["feature-gates", "CompactHashCheck", "Write `CompactHashCheck=true`"],
    ["feature-gates", "LeaseCheckpointPersist=true", "Write both"],
    ["auth-token", "jwt,priv-key=/k", "sign-method"],
    ["log-outputs", "default,stdout", "instead of `default`"],
    ["enable-log-rotation", true, "exactly one file"],
  ])("%s: %j is refused on Kubernetes and on hosts: %s", (flag, value, text) => {
    const extraArgs = { [flag]: value };
    const lines = problemsOf({ extraArgs }).map(describeProblem);
    expect(lines).toEqual([expect.stringContaining(text)]);
    expect(lines[0]).toContain(`etcd:extraArgs.${flag} = "${value}"`);
    expect(() => parseHosts({ hosts, extraArgs })).toThrow(text);
    const [, proposed] = /^Write `([^`]+)`/.exec(text) ?? [];
    if (proposed) expect(problemsOf({ extraArgs: { [flag]: proposed } })).toEqual([]);
  });

  test("only Kubernetes has auth.jwt to replace a wrong auth-token", () => {
    const extraArgs = { "auth-token": "jwt,priv-key=/k" };
    expect(problemsOf({ extraArgs })[0].fix).toBe("Correct it, or use etcd:auth.jwt");
    expect(() => parseHosts({ hosts, extraArgs })).toThrow(/Correct it$/m);
  });

  test("an unknown flag is refused with the nearest name, and without its value", () => {
    expect(problemsOf({ extraArgs: { "max-wal": 5 } }).map(describeProblem)).toEqual([
      expect.stringMatching(/^etcd:extraArgs.max-wal: .*Did you mean `max-wals`\?$/),
    ]);
  });

  test("every spelling of a number counts as etcd reads it", () => {
    const quota = (value) => quotaOf(parseSpec({ extraArgs: { "quota-backend-bytes": value } }).spec);
    expect(["1_000_000", "0x100", "010"].map(quota)).toEqual([1_000_000, 256, 8]);
    expect(problemsOf({ extraArgs: { "election-timeout": "60_000" } })).toMatchObject([
      { rule: expect.stringContaining("at most 50s") },
    ]);
  });

  test("a flag of a later patch release is refused if the image tells the release", () => {
    const extraArgs = { "experimental-compaction-sleep-interval": "1s" };
    expect(problemsOf({ version: "3.5.15", extraArgs }).map(describeProblem).join()).toContain("3.5.16 is the first");
    expect(problemsOf({ version: "3.5.16", extraArgs })).toEqual([]);
    expect(problemsOf({ version: "3.5.15", image: "localhost/etcd:ours", extraArgs })).toEqual([]);
  });

  test("a release that is not known yet may take other values", () => {
    expect(problemsOf({ version: "3.8.0", extraArgs: { "quota-backend-bytes": "8GB" } })).toEqual([]);
  });
});

describe("Go's variables", () => {
  test.each([
    ["1Gi", "1GiB"],
    ["1GB", "953MiB"],
    ["1.5GiB", "1536MiB"],
    ["900mib", "900MiB"],
    ["80%", "1GiB"],
  ])("GOMEMLIMIT=%s is refused, and %s is accepted", (wrong, right) => {
    expect(problemsOf(env("GOMEMLIMIT", wrong))).toMatchObject([
      { path: "etcd:extraEnv[0].value", value: wrong, fix: expect.stringContaining(`\`${right}\``) },
    ]);
    expect(() => parseHosts({ hosts, ...env("GOMEMLIMIT", wrong) })).toThrow(right);
    expect(problemsOf(env("GOMEMLIMIT", right))).toEqual([]);
  });

  test.each([
    ["cgocheck=2", "3.5.12", "3.5.13"],
    ["fips140=1", "3.5.22", "3.5.23"],
    ["fips140=1", "3.6.4", "3.6.5"],
  ])("GODEBUG=%s is accepted in %s, and refused in %s", (value, ...versions) => {
    expect(versions.map((version) => problemsOf({ version, ...env("GODEBUG", value) }).length)).toEqual([0, 1]);
  });

  test("a setting that crashes only new members is refused, and its fix is accepted", () => {
    expect(problemsOf(env("GODEBUG", "fips140=only"))).toMatchObject([{ fix: "Write `fips140=on`" }]);
    expect(problemsOf(env("GODEBUG", "fips140=on"))).toEqual([]);
  });
});

test.each([
  env("GOMEMLIMIT", "$(LIMIT)MiB"),
  { extraArgs: { "quota-backend-bytes": "$(QUOTA)" } },
  { extraArgs: { "heartbeat-interval": "300", "election-timeout": "$(TIMEOUT)" } },
])("a reference in %j is left to Kubernetes, but nothing replaces it on hosts", (raw) => {
  expect(problemsOf(raw)).toEqual([]);
  expect(() => parseHosts({ hosts, ...raw })).toThrow("$(");
});

describe("sizes", () => {
  const backup = { schedule: "@daily" };
  const limit = (value, name = "memory") => ({ resources: { limits: { [name]: value } } });
  const container = (fields) => [{ name: "a", image: "a", ...fields }];
  const volumes = [{ name: "tmp", emptyDir: { sizeLimit: "512m" } }];
  const volumeMounts = [{ name: "tmp", mountPath: "/tmp" }];

  test.each([
    ["resources.limits.memory", limit("512m")],
    ["resources.limits.memory", limit(512)],
    ["resources.limits.memory", limit("512Ki")],
    ["resources.limits.ephemeral-storage", limit("512m", "ephemeral-storage")],
    ["jobs.resources.limits.memory", { backup, jobs: limit("512m") }],
    ["pod.sidecars[0].resources.limits.memory", { pod: { sidecars: container(limit("512m")) } }],
    ["pod.initContainers[0].resources.limits.memory", { pod: { initContainers: container(limit(512)) } }],
    ["pod.volumes[0].emptyDir.sizeLimit", { pod: { volumes, sidecars: container({ volumeMounts }) } }],
  ])("%s is refused in %j", (path, raw) => {
    expect(problemsOf(raw)).toMatchObject([{ path: `etcd:${path}`, fix: expect.stringContaining("`512Mi`") }]);
  });

  test.each([
    ["resources.requests.memory", { resources: { requests: { memory: "256m" } } }],
    ["jobs.resources.limits.memory", { jobs: limit("512m") }],
    ["pod.volumes[0].emptyDir.sizeLimit", { pod: { volumes } }],
    ["storage.size", { storage: { size: "512m" } }],
    ["backup.volume.size", { backup: { ...backup, volume: { size: "512m" } } }],
  ])("%s keeps working in %j, with a warning", (path, raw) => {
    expect(warningsOf(raw).filter((line) => line.includes("thousandths"))).toEqual([expect.stringContaining(path)]);
  });

  test.each([limit("1288490188800m"), limit(0), limit("500m", "cpu"), { pod: { sidecars: container(limit("4Mi")) } }])(
    "%j is accepted without a warning",
    (raw) => expect(warningsOf(raw)).toEqual([]),
  );
});

test.each([
  [{ extraArgs: { "election-timeout": "5s" } }, { extraArgs: { "election-timeout": 5000 } }],
  [
    { extraArgs: { "heartbeat-interval": "1s", "election-timeout": "10000" } },
    { extraArgs: { "heartbeat-interval": 1000, "election-timeout": 10_000 } },
  ],
  [{ extraArgs: { "quota-backend-bytes": "8GB" } }, { extraArgs: { "quota-backend-bytes": 8e9 } }],
  [env("GOMEMLIMIT", "1Gi"), env("GOMEMLIMIT", "1GiB")],
  [{ resources: { requests: {}, limits: { memory: "512m" } } }, { resources: { limits: { memory: "512Mi" } } }],
])("%j in the state does not block the corrected config", (stored, corrected) => {
  expect(classify({ ...parseSpec({}).spec, ...stored }, parseSpec(corrected).spec).kind).toBe("template");
});
