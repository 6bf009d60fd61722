import "../../../simulation/world/hosts/commands";
import { parseHosts } from "../../../../config";
import { Cluster } from "../../../../engine/cluster";
import { checkHosts } from "../../../../engine/hosts";
import { stepLines } from "../../../../engine/plan/display";
import { Failure } from "../../../../engine/ports";
import { previewHosts } from "../../../../engine/update";
import { FOREIGN_TEMPLATE } from "../../../../manifests";
import { HostsScenario } from "../../../simulation/world/hosts/scenario";
import { installed } from "../adoption/installed";

const hosts = [0, 1, 2].map((ordinal) => ({ name: `db-${ordinal}`, address: `10.0.0.${10 + ordinal}` }));
const { spec } = parseHosts({ name: "db", hosts }, []);

const overriding = (port, methods) => new Proxy(port, { get: (_, key) => methods[key] ?? port[key]?.bind(port) });

/** Checks a takeover in which the first calls of one method get no answer. `own`: members that are taken over already. */
async function takeOver(method, unanswered, change = (answer) => answer, own = [], setup = {}) {
  const scenario = new HostsScenario(3, [20]);
  await scenario.until({});
  let calls = 0;
  return scenario.faults.run(spec, undefined, (ports) => {
    const etcd = overriding(ports.etcd, { versions: async () => ({ server: spec.version }) });
    const ask = async (...args) => {
      if (calls++ < unanswered) throw new Failure("no-answer", "deadline exceeded");
      return change(await etcd[method](...args));
    };
    const asFound = (pod) =>
      own.includes(pod.name) ? { ...pod, ready: false } : { ...pod, revision: FOREIGN_TEMPLATE };
    const found = hosts.map(({ name }, ordinal) => ({
      isOwn: false,
      etcd: installed(ordinal, "http", { ...setup, flags: { name, ...setup.flags } }),
    }));
    const foreign = {
      hosts: overriding(ports.hosts, { adoption: async () => found }),
      members: overriding(ports.members, { pods: async (...args) => (await ports.members.pods(...args)).map(asFound) }),
      etcd: overriding(etcd, { [method]: ask }),
    };
    return checkHosts({ ...ports, ...foreign }, { spec, leaves: {} }).then(({ notes }) => notes[0].split(":")[0]);
  });
}

const stranger = { id: "ff", name: "stranger", peerUrls: ["http://10.0.0.99:2380"], clientUrls: [], isLearner: true };

describe.each([
  ["versions", () => ({ server: "3.4.23" }), "db-0 runs etcd 3.4.23"],
  ["memberList", (members) => [...members, stranger], "the cluster also has the member stranger"],
  ["identity", () => "ff", "its etcd belongs to a different cluster"],
])("a takeover whose calls of %s get no answer", (method, change, refusal) => {
  test("asks again, and judges the answer", async () => {
    await expect(takeOver(method, 3, change)).rejects.toThrow(refusal);
    expect(await takeOver(method, 3)).toBe("adopts db-0, db-1, db-2");
  });

  test("is refused if none ever comes", async () => {
    await expect(takeOver(method, Infinity)).rejects.toThrow(/db-0, db-1, db-2 did not answer|is not healthy/);
  });
});

test("an interrupted takeover goes on while the member that it has restarted is down", async () => {
  expect(await takeOver("versions", 0, undefined, ["db-2"])).toBe("adopts db-0, db-1, db-2");
});

test("a version that is too old is named before other problems, also if no member answers", async () => {
  const refusal = (version) => takeOver("versions", Infinity, undefined, [], { version, flags: { "wal-dir": "/wal" } });
  await expect(refusal("3.4.23")).rejects.toThrow("db-0 runs etcd 3.4.23");
  await expect(refusal("3.7.5")).rejects.toThrow("--wal-dir");
});

test("the preview refuses a learner, and passes once its command has promoted it", async () => {
  const scenario = new HostsScenario(3, [20]);
  await scenario.until({});
  const { members } = scenario.world.raft;
  const learner = members.findLast((member) => member !== scenario.world.raft.leader);
  const preview = () =>
    scenario.faults.run(spec, undefined, (ports) => {
      const found = hosts.map(({ name }, ordinal) => ({
        isOwn: false,
        etcd: installed(ordinal, "http", { flags: { name } }),
      }));
      const survey = async () => (await ports.hosts.survey()).map((host) => ({ ...host, isForeign: true }));
      const foreign = { hosts: overriding(ports.hosts, { adoption: async () => found, survey }) };
      return previewHosts({ ...ports, ...foreign }, { spec, leaves: {}, owner: "organization/etcd/test" });
    });
  learner.isLearner = true;
  const refusal = await preview().catch((error) => error.message);
  expect(refusal).toMatch(new RegExp(`hosts\\[${learner.name}\\].*is a learner`));
  const [, id] = /`etcdctl member promote (\w+)`/.exec(refusal);
  await scenario.faults.run(spec, undefined, async (ports) => {
    const cluster = new Cluster(ports, spec);
    const voters = (await cluster.pods()).filter(({ name }) => name !== learner.name);
    await cluster.askAny(voters, (address) => ports.etcd.promote(address, id, 1000));
  });
  expect((await preview()).notes[0]).toContain("adopts db-0, db-1, db-2");
});

test("a preview that does not know the certificates yet says only that every member restarts", async () => {
  const scenario = new HostsScenario(3, [20]);
  await scenario.until({});
  const { notes, steps } = await scenario.faults.run(spec, undefined, (ports) => {
    const found = hosts.map(({ name }, ordinal) => ({
      isOwn: false,
      etcd: installed(ordinal, "http", { flags: { name } }),
    }));
    const survey = async () => (await ports.hosts.survey()).map((host) => ({ ...host, isForeign: true }));
    const foreign = { hosts: overriding(ports.hosts, { adoption: async () => found, survey }) };
    return previewHosts(
      { ...ports, ...foreign },
      { spec, leaves: {}, owner: "organization/etcd/test" },
      undefined,
      true,
    );
  });
  expect(stepLines(steps)).toContain("install the new certificates");
  expect([...stepLines(steps), ...notes].filter((line) => /restart/.test(line))).toEqual([
    "adoption restarts every member, one at a time",
  ]);
});
