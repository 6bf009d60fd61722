import { parseHosts, parseSpec } from "../../../../config";
import { expectProblem, problemsOf } from "../problems-of";

const hosts = [{ name: "controller", address: "10.240.0.10" }];
const issuerRef = { name: "ca" };

describe("settings of etcd are refused", () => {
  test.each<[string, object, string, RegExp]>([
    ["quota without a unit", { quota: "8" }, "quota", /at least 16Mi.*with its unit/],
    ["quota that is no quantity", { quota: "8GB" }, "quota", /Kubernetes quantity/],
    [
      "quota larger than the volume",
      { quota: "9Gi" },
      "quota",
      /etcd:storage\.size, which is 8Gi.*`quota-backend-bytes`/,
    ],
    [
      "number of revisions as a time",
      { autoCompaction: { retention: "many" } },
      "autoCompaction.retention",
      /duration/,
    ],
    ["days", { autoCompaction: { retention: "7d" } }, "autoCompaction.retention", /Go duration/],
    ["no time", { autoCompaction: { retention: "0s" } }, "autoCompaction.retention", /at least 1s/],
    [
      "time as a number of revisions",
      { autoCompaction: { mode: "revision", retention: "1h" } },
      "autoCompaction.retention",
      /number of revisions/,
    ],
    ["mode alone", { autoCompaction: { mode: "revision" } }, "autoCompaction.retention", /required with mode/],
    ["other mode", { autoCompaction: { mode: "period" } }, "autoCompaction.mode", /Did you mean `periodic`/],
    ["no snapshots", { snapshotCount: 0 }, "snapshotCount", /1 or more/],
    ["part of a millisecond", { heartbeatInterval: "1500us" }, "heartbeatInterval", /whole number of milliseconds/],
    ["time without a unit", { electionTimeout: 1000 }, "electionTimeout", /Go duration/],
    ["long election", { electionTimeout: "51s" }, "electionTimeout", /at most 50s/],
    ["short election", { electionTimeout: "400ms" }, "electionTimeout", /400ms.*interval of 100ms.*5 times/],
    [
      "heartbeat that does not fit the default",
      { heartbeatInterval: "300ms" },
      "heartbeatInterval",
      /timeout of 1000ms/,
    ],
    ["silent members", { logLevel: "panic" }, "logLevel", /debug, info, warn, error/],
    ["request size without a unit", { maxRequestSize: 2 }, "maxRequestSize", /at least 1Ki/],
    ["too many streams", { maxConcurrentStreams: 2 ** 32 }, "maxConcurrentStreams", /at most 4294967295/],
    ["hasty check", { corruptionCheck: { interval: "10ms" } }, "corruptionCheck.interval", /at least 1s/],
    ["unknown setting", { quotta: "1Gi" }, "quotta", /Did you mean `quota`/],
  ])("%s", (_, settings, key, text) => expectProblem(problemsOf({ settings }), `etcd:settings.${key}`, text));

  test("hosts have the same rules, but the size of their disks is not known", () => {
    expect(() => parseHosts({ hosts, settings: { quota: "9Gi" } })).not.toThrow();
    expect(() => parseHosts({ hosts, settings: { electionTimeout: "51s" } })).toThrow(/at most 50s/);
  });
});

describe("an option that is also set in extraArgs is refused", () => {
  const both = { initial: true, compactHashInterval: "1m" };
  test.each<[string, object, Record<string, string>, string, string]>([
    ["3.7.3", { quota: "4Gi" }, { "quota-backend-bytes": "1" }, "quota", "Remove it"],
    [
      "3.7.3",
      { autoCompaction: { retention: 1 } },
      { "auto-compaction-mode": "revision" },
      "autoCompaction.mode",
      "Remove it",
    ],
    [
      "3.7.3",
      { corruptionCheck: both },
      { "feature-gates": "PriorityRequest=true,CompactHashCheck=false" },
      "corruptionCheck.compactHashInterval",
      "Remove CompactHashCheck from it",
    ],
    [
      "3.6.17",
      { corruptionCheck: both },
      { "experimental-initial-corrupt-check": "true" },
      "corruptionCheck.initial",
      "Remove it",
    ],
    [
      "3.6.17",
      { corruptionCheck: { interval: "1h" } },
      { "experimental-corrupt-check-time": "2h" },
      "corruptionCheck.interval",
      "Remove it",
    ],
  ])("etcd %s: %j and %j", (version, settings, extraArgs, key, fix) => {
    const flag = Object.keys(extraArgs)[0]!;
    expect(problemsOf({ version, settings, extraArgs })).toEqual([
      {
        path: `etcd:extraArgs.${flag}`,
        value: extraArgs[flag],
        rule: `sets the same option as etcd:settings.${key}`,
        fix: `${fix}, and keep etcd:settings.${key}`,
      },
    ]);
  });
});

test.each([
  [{ quota: "8Gi", maxRequestSize: "10Mi" }, []],
  [{ quota: "10Gi" }, ["etcd:settings.quota"]],
  [{ maxRequestSize: "11Mi" }, ["etcd:settings.maxRequestSize"]],
])("%j leads to the warnings %j", (settings, paths) => {
  expect(parseSpec({ storage: { size: "30Gi" }, settings }).warnings.map(({ path }) => path)).toEqual(paths);
});

describe("flags in extraArgs that would lock out members or pulumi-etcd", () => {
  const names = ["etcd-0", "etcd-1", "etcd-2"].map((name) => `${name}.etcd-pods.etcd.svc.cluster.local`);
  const client = { alias: "client", dnsNames: ["admin.example.org"] };

  test.each<[Record<string, string>, object, RegExp]>([
    [{ "heartbeat-interval": "300" }, {}, /etcd exits/],
    [{ "log-outputs": "stderr,/var/log/etcd.log" }, {}, /contains \/var\/log\/etcd\.log/],
    [{ "host-whitelist": names.slice(1).join() }, {}, /lacks etcd-0\.etcd-pods/],
    [{ "host-whitelist": "x" }, { tls: { issuerRef, client: { alsoPlaintext: true } } }, /lacks etcd-0/],
    [{ "client-cert-allowed-hostname": "admin.example.org" }, { tls: { issuerRef } }, /refuse pulumi-etcd/],
    [{ "peer-cert-allowed-cn": "etcd-peer" }, { tls: { issuerRef } }, /refuse each other/],
    [
      { "client-cert-allowed-hostname": "admin.example.org" },
      {
        tls: { issuerRef, certificates: [client, { alias: "metrics-exporter" }] },
        monitoring: { tls: true, podMonitor: {} },
      },
      /refuse Prometheus/,
    ],
    [{ "peer-cert-allowed-hostname": "peer.example.org" }, { tls: { issuerRef } }, /refuse each other/],
  ])("%j with %j is refused", (extraArgs, others, text) => {
    const problems = problemsOf({ ...others, extraArgs });
    expect(problems).toHaveLength(1);
    expectProblem(problems, `etcd:extraArgs.${Object.keys(extraArgs)[0]}`, text);
  });

  test.each<[Record<string, string>, object]>([
    [{ "heartbeat-interval": "300", "election-timeout": "3000" }, {}],
    [{ "log-outputs": "stderr,/var/lib/etcd/etcd.log" }, {}],
    [{ "host-whitelist": names.join() }, {}],
    [{ "host-whitelist": "*" }, {}],
    [{ "host-whitelist": "x" }, { tls: { issuerRef } }],
    [{ "client-cert-allowed-hostname": "x,admin.example.org" }, { tls: { issuerRef, certificates: [client] } }],
    [{ "peer-cert-allowed-hostname": "etcd-9.etcd-pods.etcd.svc.cluster.local" }, { tls: { issuerRef } }],
    [{ "peer-cert-allowed-cn": "x" }, { tls: { secrets: { server: "a", peer: "b", client: "c" } } }],
    [{ "peer-cert-allowed-cn": "x" }, {}],
    [{ "client-cert-allowed-hostname": "x" }, { tls: { issuerRef, client: { auth: "none" } } }],
  ])("%j with %j is accepted", (extraArgs, others) => {
    expect(problemsOf({ ...others, extraArgs })).toEqual([]);
  });

  test.each<[Record<string, string>, RegExp | undefined]>([
    [{ "strict-reconfig-check": "false" }, /quorum/],
    [{ "strict-reconfig-check": "true" }, undefined],
    [{ "pre-vote": "false" }, /interrupts the leader/],
    [{ "peer-crl-file": "/crl/peer.pem" }, /without \/crl\/peer\.pem, members refuse each other/],
    [{ "auth-token": "jwt,sign-method=RS256,priv-key=/jwt/key.pem" }, /without \/jwt\/key\.pem, members do not start/],
    [{ "auth-token": "simple" }, undefined],
  ])("%j leads to the warning %s", (extraArgs, text) => {
    const [warning] = parseSpec({ extraArgs, tls: { issuerRef } }).warnings;
    if (text) expect(warning?.rule).toMatch(text);
    else expect(warning).toBeUndefined();
  });
});
