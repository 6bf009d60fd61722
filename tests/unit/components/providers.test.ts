import { createServer } from "node:net";
import { copiedSecret, leafSecret, membership, rollout, trustBundle } from "../../../components/providers";
import { provider } from "../../../components/providers/base";
import { endWithEngine } from "../../../components/providers/engine-connection";
import { fromWire, toWire } from "../../../components/state/wire";
import { FORMAT, parseSpec, same } from "../../../config";
import { Refusal } from "../../../engine/cluster";

const TLS = { issuerRef: { kind: "ClusterIssuer", name: "ca-a" } };
const spec = (raw: Record<string, unknown> = {}) => parseSpec({ tls: TLS, ...raw }).spec;
const common = { resourceUrn: "urn:pulumi:test::etcd::x::etcd" };

describe("Rollout has changes", () => {
  const state = { ...common, spec: spec(), owner: "me", settled: "A", plan: ["pass 1/1: restart etcd-0"] };
  const next = { ...state, plan: [] };
  const changed = async (news: object) =>
    (await rollout.diff("id", toWire(state), toWire({ ...next, ...news }))).changes !== false;

  test.each([
    ["not if nothing changed", {}, false],
    ["if the cluster differs from the spec", { plan: ["pass 1/1: restart etcd-0"] }, true],
    ["if the spec changed", { spec: spec({ replicas: 5 }) }, true],
    ["if other CAs are wanted", { settled: "A+B" }, true],
    ["if a certificate is new that cert-manager did not issue", { leaves: { server: "f2" } }, true],
    ["not if only the resource was renamed", { resourceUrn: "urn:pulumi:test::etcd::x::other" }, false],
  ])("%s", async (_, news, expected) => expect(await changed(news)).toBe(expected));
});

describe("TrustBundle has changes", () => {
  const state = { ...common, spec: spec(), owner: "me", expected: "rev-a", present: true };
  const changed = async (news: object) =>
    (await trustBundle.diff("id", toWire(state), toWire({ ...state, ...news }))).changes !== false;

  test.each([
    ["not if nothing changed", {}, false],
    ["if the config names another issuer", { spec: spec({ tls: { issuerRef: { name: "ca-b" } } }) }, true],
    [
      "if a certificate needs other names",
      { spec: spec({ tls: { ...TLS, certificates: [{ alias: "server", dnsNames: ["x.example.org"] }] } }) },
      true,
    ],
    ["if the certificates are to be rotated", { spec: spec({ tls: { ...TLS, rotate: "1" } }) }, true],
    ["not if etcd's flags change", { spec: spec({ tls: TLS, extraArgs: { "snapshot-count": 5000 } }) }, false],
    ["if the issuer's CA changed", { expected: "rev-b" }, true],
    ["not if the issuer's CA cannot be read this time", { expected: undefined }, false],
    ["if the ConfigMap was deleted", { present: false }, true],
    ["if the cluster's own CA changed", { ca: "CA 2" }, true],
    ["if some members do not trust the whole bundle yet", { unfinished: true }, true],
  ])("%s", async (_, news, expected) => expect(await changed(news)).toBe(expected));
});

const secret = { ...common, namespace: "db", secretName: "etcd-server-own-cert", certificateName: "etcd-server-cert" };

describe("LeafSecret", () => {
  const state = { ...secret, cluster: "etcd", certificate: "C", key: "K", ca: "A", intact: true };
  const diff = (news: object) => leafSecret.diff("id", toWire(state), toWire({ ...state, ...news }));

  test("has changes if certificate, key or CA changed, or the Secret was edited", async () => {
    expect(await diff({})).toEqual({ changes: false });
    for (const news of [{ certificate: "C2" }, { key: "K2" }, { ca: "A2" }])
      expect(await diff(news)).toEqual({ changes: true });
    expect(await diff({ intact: false })).toEqual({ changes: true });
  });

  test("is replaced if the Secret's name changes", async () => {
    expect(await diff({ secretName: "other" })).toEqual({ changes: true, replaces: ["secretName"] });
  });
});

test("CopiedSecret has changes if the original or the copy changed", async () => {
  const state = { ...secret, spec: spec(), alias: "server" as const, fingerprint: "f1", current: true };
  const diff = (news: object) => copiedSecret.diff("id", toWire(state), toWire({ ...state, ...news }));
  expect(await diff({})).toEqual({ changes: false });
  expect(await diff({ fingerprint: "f2" })).toEqual({ changes: true });
  expect(await diff({ current: false })).toEqual({ changes: true });
  expect(await diff({ namespace: "other" })).toEqual({ changes: true, replaces: ["__namespace"] });
});

test("Membership has changes after every rollout, and if the cluster drifted", async () => {
  const state = { ...common, spec: spec(), rolloutCompletedAt: "t1" };
  expect(await membership.diff("id", toWire(state), toWire({ ...state, drift: [] }))).toEqual({ changes: false });
  expect(await membership.diff("id", toWire(state), toWire({ ...state, rolloutCompletedAt: "t2" }))).toEqual({
    changes: true,
  });
  expect(await membership.diff("id", toWire(state), toWire({ ...state, drift: ["etcd-0: is not ready"] }))).toEqual({
    changes: true,
  });
});

test("a problem in the cluster is a change even if the last update found and fixed the same problem", async () => {
  const plan = ["pass 1/1: restart etcd-0"];
  const walked = { ...common, spec: spec(), owner: "me", settled: "A", plan };
  expect(await rollout.diff("id", toWire(walked), toWire(walked))).toEqual({ changes: true });
  const bundle = { ...common, spec: spec(), owner: "me", present: false };
  expect(await trustBundle.diff("id", toWire(bundle), toWire(bundle))).toEqual({ changes: true });
  const drifted = { ...common, spec: spec(), rolloutCompletedAt: "t1", drift: ["etcd-0: is not ready"] };
  expect(await membership.diff("id", toWire(drifted), toWire(drifted))).toEqual({ changes: true });
});

test("values are the same regardless of the order of keys and of undefined fields, but not of list items", () => {
  expect(same({ a: 1, b: { c: 2, d: 3 } }, { b: { d: 3, c: 2 }, a: 1 })).toBe(true);
  expect(same({ a: 1, b: undefined }, { a: 1 })).toBe(true);
  expect(same({ a: [1, 2] }, { a: [2, 1] })).toBe(false);
});

test("outputs have no undefined values, on which Pulumi fails", async () => {
  const methods = { id: () => "", check: async () => ({}), diff: () => true };
  const { create } = provider(() => undefined, {
    ...methods,
    apply: async () => ({ a: undefined, b: { c: undefined } }),
  });
  expect((await create(common)).outs).toStrictEqual({ ...toWire(common), __b: {}, __format: FORMAT });
});

describe("check", () => {
  const checking = (check: () => Promise<object>) =>
    provider(() => undefined, { id: () => "", check, diff: () => false }).check({}, { ...common, dryRun: true });

  test("returns a failure without a property for each problem, and unchanged inputs", async () => {
    const problem = (path: string) => ({ path, value: 0, rule: "must hold", fix: "Fix it" });
    const { inputs, failures } = await checking(async () => {
      throw new Refusal([
        { ...problem("etcd:replicas"), code: "ETCD_NO_ANSWER" },
        { ...problem("etcd:name"), code: null },
      ]);
    });
    expect(fromWire(inputs)).toEqual(common);
    expect(failures).toEqual([
      {
        property: "",
        reason: "ETCD_NO_ANSWER: etcd:replicas = 0: must hold. Fix it (see docs/recovery.md#etcd_no_answer)",
      },
      { property: "", reason: "etcd:name = 0: must hold. Fix it" },
    ]);
  });

  test("adds what it found to the inputs, and removes the preview flag", async () => {
    const { inputs, failures } = await checking(async () => ({ plan: ["x"] }));
    expect(fromWire(inputs)).toEqual({ ...common, plan: ["x"] });
    expect(failures).toEqual([]);
  });
});

test("the provider process ends only after its Pulumi engine has ended", async () => {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const argument = process.argv[2];
  process.argv[2] = `127.0.0.1:${(server.address() as { port: number }).port}`;
  let ended = 0;
  endWithEngine(() => {
    ended += 1;
  });
  process.argv[2] = argument as string;
  await new Promise((resolve) => setTimeout(resolve, 2500));
  expect(ended).toBe(0);
  await new Promise((resolve) => server.close(resolve));
  for (let look = 0; look < 45; look++) await new Promise((resolve) => setTimeout(resolve, 100));
  expect(ended).toBe(1);
}, 15_000);

test("the spec that is only there to read ahead does not reach the state", async () => {
  const seen: unknown[] = [];
  const probe = provider(({ coming }) => seen.push(coming), {
    id: () => "",
    check: async () => ({}),
    diff: () => false,
  });
  const { inputs } = await probe.check({}, toWire({ ...common, coming: spec(), dryRun: false }));
  expect(seen).toEqual([spec()]);
  expect(fromWire(inputs)).toEqual(common);
});
