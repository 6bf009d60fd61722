import { parseSpec } from "../../../../config";
import { expectProblem, problemsOf } from "../problems-of";

describe("refusals", () => {
  test.each<[string, Record<string, unknown>, string, RegExp]>([
    ["unknown key", { replica: 3 }, "etcd:replica", /Did you mean `replicas`/],
    ["unknown key in JSON text", { storage: '{"sise":"1Gi"}' }, "etcd:storage.sise", /`size`/],
    ["unknown key that resembles no other", { xyzzy: 1 }, "etcd:xyzzy", /Choose from `name`, `namespace`/],
    ["long name", { name: "a".repeat(53) }, "etcd:name", /52 characters/],
    ["upper-case name", { name: "Etcd" }, "etcd:name", /DNS label/],
    ["name that begins with a digit", { name: "1etcd" }, "etcd:name", /a letter first/],
    ["no members", { replicas: 0 }, "etcd:replicas", /1 or more/],
    ["negative members", { replicas: "-3" }, "etcd:replicas", /1 or more/],
    ["too many members", { replicas: 9 }, "etcd:replicas", /at most 7/],
    ["fraction of a member", { replicas: 1.5 }, "etcd:replicas", /whole number/],
    ["version too old", { version: "3.5.10" }, "etcd:version", /3\.5\.11 or later/],
    ["version with a v", { version: "v3.7.3" }, "etcd:version", /without a leading v/],
    ["image with a blank", { image: "etcd :v1" }, "etcd:image", /image reference/],
    ["workload in lower case", { workload: "statefulset" }, "etcd:workload.kind", /Did you mean `StatefulSet`/],
    [
      "placement policy for a StatefulSet",
      { workload: { podPlacementPolicy: "x" } },
      "etcd:workload.podPlacementPolicy",
      /cannot be combined with a StatefulSet/,
    ],
    ["quantity", { storage: { size: "8GB" } }, "etcd:storage.size", /quantity/],
    ["no storage", { storage: { size: "0" } }, "etcd:storage.size", /greater than 0/],
    [
      "limit below the request",
      { resources: { requests: { cpu: "1" }, limits: { cpu: "500m" } } },
      "etcd:resources.limits.cpu",
      /less than the request/,
    ],
    ["domain", { clusterDomain: "cluster.local." }, "etcd:clusterDomain", /DNS name/],
    [
      "names that make a member's DNS name too long",
      { namespace: "n".repeat(60), name: "a".repeat(52), clusterDomain: "long.".repeat(15).concat("local") },
      "etcd:clusterDomain",
      /limit is 253/,
    ],
    [
      "creation of a namespace that always exists",
      { namespace: "default", createNamespace: true },
      "etcd:createNamespace",
      /must be false/,
    ],
    ["flag with dashes", { extraArgs: { "--max-txn-ops": "1" } }, "etcd:extraArgs.--max-txn-ops", /leading dashes/],
    [
      "variable of etcd",
      { extraEnv: [{ name: "ETCD_NAME", value: "x" }] },
      "etcd:extraEnv[0].name",
      /flag and its variable/,
    ],
    [
      "variable of pulumi-etcd",
      { extraEnv: [{ name: "POD_NAME", value: "x" }] },
      "etcd:extraEnv[0].name",
      /set by pulumi-etcd/,
    ],
    [
      "variable twice",
      {
        extraEnv: [
          { name: "A", value: "1" },
          { name: "A", value: "2" },
        ],
      },
      "etcd:extraEnv[1].name",
      /must be unique, but extraEnv\[0\] has the same name/,
    ],
    [
      "a member that does not exist",
      { rollout: { replace: "etcd-3/2" } },
      "etcd:rollout.replace",
      /etcd-0, etcd-1, etcd-2/,
    ],
    ["a token without a member", { rollout: { replace: "/2" } }, "etcd:rollout.replace", /a member name/],
    ["no time for a step", { rollout: { stepTimeout: "0s" } }, "etcd:rollout.stepTimeout", /must be at least 1s/],
    [
      "no time for cert-manager",
      { rollout: { issueTimeout: "10ms" } },
      "etcd:rollout.issueTimeout",
      /must be at least 1s/,
    ],
    ["timeout without a unit", { rollout: { lockTimeout: "10" } }, "etcd:rollout.lockTimeout", /duration/],
    ["empty restart token", { rollout: { restart: "" } }, "etcd:rollout.restart", /must not be empty/],
  ])("%s", (_, raw, path, text) => expectProblem(problemsOf(raw), path, text));

  test.each([
    "name",
    "data-dir",
    "wal-dir",
    "listen-peer-urls",
    "listen-metrics-urls",
    "advertise-client-urls",
    "initial-advertise-peer-urls",
    "initial-cluster",
    "initial-cluster-state",
    "initial-cluster-token",
    "discovery-srv",
    "cert-file",
    "peer-cert-file",
    "client-cert-file",
    "peer-client-key-file",
    "trusted-ca-file",
    "peer-trusted-ca-file",
    "client-cert-auth",
    "peer-client-cert-auth",
    "auto-tls",
    "peer-auto-tls",
    "force-new-cluster",
    "config-file",
    "tls-min-version",
    "cipher-suites",
    "version",
  ])("pulumi-etcd sets the flag %s itself", (flag) => {
    expect(problemsOf({ extraArgs: { [flag]: "x" } })).toEqual([
      { path: `etcd:extraArgs.${flag}`, value: "x", rule: "is set by pulumi-etcd", fix: expect.any(String) },
    ]);
  });

  test("flags with their own config key are refused with the name of that key", () => {
    const fix = (flag: string) => problemsOf({ extraArgs: { [flag]: "x" } })[0]?.fix;
    expect(fix("tls-min-version")).toBe("Use etcd:tls.minVersion");
    expect(fix("cipher-suites")).toBe("Use etcd:tls.cipherSuites");
  });

  test.each([
    ["quota-backend-bytes", "1"],
    ["tls-max-version", "TLS1.3"],
    ["initial-election-tick-advance", "false"],
    ["client-crl-file", "x"],
    ["metrics", "x"],
  ])("the user may set the flag %s", (flag, value) => {
    expect(problemsOf({ extraArgs: { [flag]: value } })).toEqual([]);
  });

  test("one error lists all problems, one per line", () => {
    const raw = { nmae: "x", replicas: 0, storage: { size: "8GB" } };
    expect(() => parseSpec(raw)).toThrowErrorMatchingSnapshot();
  });
});
