import { chosenFlags, classify } from "../../../config";
import { renderWorkload, TLS } from "../../../manifests";
import { between, type Raw, refusals, spec } from "./between";
import { problemsOf } from "./problems-of";

const ALL = {
  quota: "4Gi",
  autoCompaction: { retention: "1h" },
  snapshotCount: 5000,
  heartbeatInterval: "70ms",
  electionTimeout: "1.5s",
  logLevel: "warn",
  maxRequestSize: "1.5Mi",
  maxTxnOps: 256,
  maxConcurrentStreams: 1000,
  corruptionCheck: { initial: true, compactHashInterval: "1m", interval: "12h" },
};

const SAME_IN_ALL_RELEASES = {
  "quota-backend-bytes": "4294967296",
  "auto-compaction-mode": "periodic",
  "auto-compaction-retention": "1h",
  "snapshot-count": "5000",
  "heartbeat-interval": "70",
  "election-timeout": "1500",
  "log-level": "warn",
  "max-request-bytes": "1572864",
  "max-txn-ops": "256",
  "max-concurrent-streams": "1000",
};

const GATED = {
  "feature-gates": "InitialCorruptCheck=true,CompactHashCheck=true",
  "compact-hash-check-time": "1m",
  "corrupt-check-time": "12h",
};

describe("each setting has the flag of the spec's version", () => {
  test.each([
    [
      "3.5.36",
      {
        "experimental-initial-corrupt-check": "true",
        "experimental-compact-hash-check-enabled": "true",
        "experimental-compact-hash-check-time": "1m",
        "experimental-corrupt-check-time": "12h",
      },
    ],
    ["3.6.17", GATED],
    ["3.7.3", GATED],
  ])("etcd %s", (version, checks) => {
    const flags = chosenFlags(spec({ version, settings: ALL }));
    expect(flags).toEqual({ ...SAME_IN_ALL_RELEASES, ...checks });
    // The rules for `extraArgs` know the flags and feature gates of each release.
    expect(problemsOf({ version, extraArgs: flags })).toEqual([]);
  });
});

test("members get the flags in the order of their names, between those of pulumi-etcd", () => {
  const raw = { settings: { quota: "1Gi", logLevel: "warn" }, extraArgs: { metrics: "extensive" } };
  const { template } = renderWorkload(spec({ ...raw, tls: { issuerRef: { name: "ca" } } }), { stage: TLS })
    .spec as Workload;
  const args = template.spec.containers[0]!.args;
  const first = args.indexOf("--log-level=warn");
  expect(args.slice(first - 3, first + 4)).toEqual([
    "--initial-cluster-token=etcd/etcd",
    "--auto-compaction-mode=periodic",
    "--auto-compaction-retention=1h",
    "--log-level=warn",
    "--metrics=extensive",
    "--quota-backend-bytes=1073741824",
    "--peer-cert-file=/var/run/etcd/tls/peer/tls.crt",
  ]);
});

test("feature gates of the user are kept", () => {
  const extraArgs = { "feature-gates": "PriorityRequest=true" };
  expect(chosenFlags(spec({ extraArgs, settings: { corruptionCheck: { initial: true } } }))).toMatchObject({
    "feature-gates": "PriorityRequest=true,InitialCorruptCheck=true",
  });
});

test("empty sections and written-out defaults leave no trace in the spec", () => {
  const settings = { autoCompaction: {}, corruptionCheck: { initial: false } };
  expect(spec({ settings })).toEqual(spec({}));
  expect(spec({ settings: { ...settings, autoCompaction: { retention: 0 } } })).not.toHaveProperty("settings");
});

describe("a change", () => {
  // A tag without a version, so that the image stays the same.
  const image = "localhost/etcd:latest";
  const corruptionCheck = { initial: true };

  test.each<[string, Raw, Raw, string]>([
    ["of a setting", { settings: { quota: "1Gi" } }, { settings: { quota: "2Gi" } }, "template"],
    ["of the spelling", { settings: { quota: "1Gi" } }, { settings: { quota: "1024Mi" } }, "none"],
    [
      "from extraArgs to settings",
      { extraArgs: { "quota-backend-bytes": 1073741824 } },
      { settings: { quota: "1Gi" } },
      "none",
    ],
    [
      "of the version, if a flag has another name in it",
      { image, version: "3.5.36", settings: { corruptionCheck } },
      { image, version: "3.6.17", settings: { corruptionCheck } },
      "template",
    ],
  ])("%s", (_, old, next, kind) => expect(between(old, next).kind).toBe(kind));
});

interface Workload {
  template: { spec: { containers: { args: string[] }[] } };
}

describe("members with old and with new flags work together", () => {
  const times = (heartbeatInterval: string, electionTimeout: string) => ({
    settings: { heartbeatInterval, electionTimeout },
  });
  const [near, middle, far] = [times("100ms", "1s"), times("100ms", "10s"), times("1s", "10s")];

  test("heartbeats of one member are not too rare for another", () => {
    for (const [old, next] of [
      [near, far],
      [far, near],
    ] as const) {
      expect(refusals(old, next)).toMatchObject([
        { path: "etcd:settings.electionTimeout", rule: expect.stringMatching(/interval of 1000ms.*timeout of 1000ms/) },
      ]);
      expect([...refusals(old, middle), ...refusals(middle, next)]).toEqual([]);
    }
  });

  test("times with which no member started can be corrected", () => {
    const broken = { ...spec({}), extraArgs: { "heartbeat-interval": "900" } };
    expect(() => classify(broken, spec({}))).not.toThrow();
  });

  const peers = (commonName: string, allowed: string) => ({
    tls: { issuerRef: { name: "ca" }, certificates: [{ alias: "peer", commonName }] },
    extraArgs: { "peer-cert-allowed-cn": allowed },
  });

  test("a certificate and the names that members allow change one after the other", () => {
    expect(refusals(peers("a", "a"), peers("b", "b"))).toMatchObject([
      { path: "etcd:extraArgs.peer-cert-allowed-cn", rule: expect.stringMatching(/must not change together/) },
    ]);
    const steps = [peers("a", "a"), peers("a", "a,b"), peers("b", "a,b"), peers("b", "b")];
    for (const [index, next] of steps.slice(1).entries()) expect(refusals(steps[index]!, next)).toEqual([]);
  });

  test("a name that locked members out can be removed", () => {
    const broken = { ...spec(peers("a", "a")), extraArgs: { "peer-cert-allowed-cn": "x" } };
    expect(() => classify(broken, spec(peers("a", "a")))).not.toThrow();
  });
});
