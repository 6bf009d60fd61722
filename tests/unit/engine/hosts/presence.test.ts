import { describeProblem, parseHosts } from "../../../../config";
import { destroyHosts } from "../../../../engine/hosts/destroy";
import { memberTroubles, splitProblems } from "../../../../engine/hosts/health";
import { installPlan } from "../../../../engine/hosts/install";
import { keptOn, keptProblems } from "../../../../engine/hosts/kept";
import { readPresence } from "../../../../engine/hosts/presence";
import { Failure } from "../../../../engine/ports";
import { bootstrapText, closedBootstrap } from "../../../../manifests";

const hosts = [0, 1, 2].map((ordinal) => ({ name: `db-${ordinal}`, address: `10.0.0.${ordinal + 1}` }));
const specOf = (config = {}) => parseHosts({ name: "db", hosts, ...config }, []).spec;
const spec = specOf();
const owner = "organization/etcd/test 1234";
const closed = bootstrapText(closedBootstrap(spec));
const EMPTY = { hasData: false, hasTemplate: false, isInstalled: false, bootstrap: "", place: {}, copies: [] };
const RUNNING = { ...EMPTY, hasData: true, hasTemplate: true, isInstalled: true, bootstrap: closed, owner };
const SCRIPTED = { ...RUNNING, bootstrap: "ETCD_INITIAL_CLUSTER_STATE=new\n", hasLease: false };
const factsOf = (...each) => each.map((fields, ordinal) => ({ name: `db-${ordinal}`, ...fields }));

function presence(facts, claim = {}, last = spec) {
  const ports = { hosts: { survey: async () => facts }, ledger: { read: async () => ({}) } };
  return readPresence(ports, { spec, owner, ...claim }, last ?? undefined);
}

const refusal = (...args) => presence(...args).then(String, ({ message }) => message);
const advised = (message) => /set discardData to "(\S+)"/.exec(message)[1];

describe("a stack that knows its cluster", () => {
  test("founds another one only with the value that the refusal names, and the plan says so", async () => {
    const facts = factsOf(EMPTY, EMPTY, EMPTY);
    const discardData = advised(await refusal(facts));
    expect(await refusal(facts, { discardData, discarded: discardData })).toContain("no host has data");
    const found = await presence(facts, { discardData });
    expect(found).toMatchObject({ start: "bootstrap", discards: true });
    expect(installPlan(found).map(({ kind }) => kind === "install")).toEqual([false, true, true, true]);
  });

  test.each([
    ["all hosts", SCRIPTED],
    ["the hosts that it began with", { ...EMPTY, hasTemplate: true, isInstalled: true }],
  ])("does not take for its own what install scripts have founded on %s", async (_, last) => {
    const facts = factsOf(SCRIPTED, SCRIPTED, last);
    const message = await refusal(facts);
    expect(message).toMatch(
      /install scripts have reinstalled all hosts.*continue with the data that the hosts have now/,
    );
    expect(await presence(facts, { discardData: advised(message) })).toMatchObject({ start: "continue" });
  });

  test.each([[RUNNING], [{ ...SCRIPTED, kept: {} }]])(
    "discards nothing while a host has its data: %#",
    async (host) => {
      const discardData = advised(await refusal(factsOf(EMPTY, EMPTY, EMPTY)));
      expect(await refusal(factsOf(EMPTY, host, EMPTY), { discardData })).toMatch(
        /there is data on db-1. Leave it out/,
      );
    },
  );
});

test("a first update installs no member beside those of install scripts", async () => {
  expect(await refusal(factsOf(SCRIPTED, SCRIPTED, EMPTY), {}, null)).toContain("nothing is installed on db-2");
});

describe("data that was kept", () => {
  const kept = keptOn(spec, { name: "db-0", place: {} });

  test.each([
    [{}, []],
    [{ name: "other" }, ["etcd:name"]],
    [{ member: "db-1" }, ["etcd:hosts"]],
    [{ hosts: ["db-0=10.0.0.1"] }, ["etcd:hosts"]],
    [{ version: "3.5.21", scheme: "https" }, ["etcd:version", "etcd:tls"]],
  ])("with %j does not fit %j", (fields, paths) => {
    const facts = factsOf({ hasData: true, kept: { ...kept, ...fields } }, { hasData: false, kept });
    expect(keptProblems(spec, facts).map(({ path }) => path)).toEqual(paths);
  });

  test("keeps its scheme if a destroy is repeated", () => {
    expect(keptOn(spec, { name: "db-0", place: {}, kept: { ...kept, scheme: "https" } }).scheme).toBe("https");
  });
});

test("two clusters are named with their revisions, as far as members answer", async () => {
  const cluster = {
    pods: async () => [{ name: "db-0" }, { name: "db-1" }],
    publicStatus: async ({ name }) =>
      name === "db-0" ? { revision: 7 } : Promise.reject(new Failure("no-answer", "no answer")),
  };
  const problems = await splitProblems(cluster, factsOf({ clusterId: "a" }, { clusterId: "b" }, { clusterId: "b" }));
  expect(problems.map(describeProblem).join()).toMatch(
    /db-0 has the cluster ID a \(revision 7\), db-1 .* b \(revision unknown\), db-2 .* b \(revision unknown\)/,
  );
});

test("members that have never started have lost nothing, and one that does not serve is named", async () => {
  let now = 0;
  const sleep = async (ms) => {
    now += ms;
  };
  const ports = { clock: { now: () => now, monotonic: () => now, sleep } };
  const cluster = { spec, ports, pods: async () => [{ name: "db-0", ready: false }] };
  const seen = { facts: factsOf(SCRIPTED, EMPTY, EMPTY), isKnown: false, used: [] };
  expect(await memberTroubles(cluster, seen)).toEqual(["db-0: is down (it runs, but does not serve)"]);
});

test("destroy leaves the hosts alone that another stack has taken over", async () => {
  const facts = factsOf({ ...RUNNING, owner: "organization/etcd/other 5678" });
  const ports = { hosts: { survey: async () => facts }, report: { inform: jest.fn() } };
  await destroyHosts(ports, spec, { owner }, "holder");
  expect(ports.report.inform).toHaveBeenCalledWith(expect.stringContaining("the members keep running"));
});

test("destroy does not go on to delete the machines of such hosts", async () => {
  const ports = { hosts: { survey: async () => factsOf({ ...RUNNING, owner: "organization/etcd/other 5678" }) } };
  await expect(destroyHosts(ports, spec, { owner, deletable: ["urn:a$b::vm"] }, "holder")).rejects.toThrow(
    "Run `pulumi state protect --yes 'urn:a$b::vm'`",
  );
});
