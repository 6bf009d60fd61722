import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "../../../components";
import { withDefaultQuota } from "../../../config";
import { NEWEST_PATCHES } from "../../../config/bugs/table";
import { plainSpec, Scenario, tlsSpec } from "../../simulation/world";
import { Deployment } from "../../simulation/world/pulumi";
import { previewProgram } from "./preview";

const imagesIn = (object) => new Set(JSON.stringify(object).match(/quay[^"]+/g));

test("the program of 0.7.0 previews no restart", async () => {
  const version = "3.7.5";
  const scenario = await Scenario.settled(tlsSpec(3, { version }));
  const { declared, outputs, rollout, warnings } = await previewProgram(() => require("./0.7.0/program"), scenario);
  // Policies and readers of `preview --json` use these fields.
  expect(rollout).toMatchObject({
    plan: [],
    wholePlan: [],
    operation: "none",
    cost: { restarts: 0, passes: 0, pausesWrites: false, mayBeMore: false },
  });
  expect(imagesIn(declared["StatefulSet db"])).toEqual(new Set([`quay.io/coreos/etcd:v${version}`]));
  const hasKnownBugs = warnings.some((warning) => warning.includes(`etcd ${version} has `));
  expect(hasKnownBugs).toBe(!NEWEST_PATCHES.includes(version));
  expect(Object.keys(declared)).toEqual(
    expect.arrayContaining(["CronJob orders", "Secret orders-etcd", "StatefulSet sessions", "HostRollout adopted"]),
  );
  expect(declared["HostRollout machines"]).toMatchObject({
    spec: { replicas: 1 },
    defaultVersion: expect.any(String),
  });
  expect(outputs.names).toContain("controller-0");
}, 120_000);

test.each([
  ["no version", "3.6.16", {}, 0],
  ["an empty Output", "3.6.16", { version: pulumi.output(undefined) }, 0],
  ["a version", "3.7.3", { version: pulumi.output("3.7.3") }, 3],
  ["an image", "3.6.17", { image: "quay.io/coreos/etcd:v3.6.17" }, 3],
])(
  "with %s, members and backups of etcd 3.6.16 get %s",
  async (_, version, chosen, restarts) => {
    const scenario = await Scenario.settled(tlsSpec(3, { version: "3.6.16", tls: undefined }));
    const args = { name: "db", namespace: "data", replicas: 3, backup: { schedule: "@daily" }, ...chosen };
    const { declared, rollout } = await previewProgram(() => ({ urn: new EtcdCluster("db", args).urn }), scenario);
    expect(rollout.cost.restarts).toBe(restarts);
    for (const kind of ["StatefulSet", "CronJob"])
      expect(imagesIn(declared[`${kind} db`])).toEqual(new Set([`quay.io/coreos/etcd:v${version}`]));
  },
  120_000,
);

test.each([
  ["etcd's own quota", undefined, "1Gi", []],
  ["the quota of smaller volumes", "277Mi", "2Gi", ["--quota-backend-bytes=290455552"]],
])(
  "members that have %s keep it",
  async (_, quota, size, flags) => {
    const scenario = await Scenario.settled(withDefaultQuota(plainSpec(3, { storage: { size: "1Gi" } }), quota));
    const { dynamic } = scenario.state;
    const identity = dynamic.resources.get("identity ");
    dynamic.record("identity ", { ...identity, inputs: { ...identity.inputs, __defaultQuota: quota } });
    const args = { name: "db", namespace: "data", storage: { size } };
    const { declared, rollout } = await previewProgram(() => ({ urn: new EtcdCluster("db", args).urn }), scenario);
    expect(rollout.cost.restarts).toBe(0);
    expect(JSON.stringify(declared["StatefulSet db"]).match(/--quota[^"]+/g) ?? []).toEqual(flags);
  },
  120_000,
);

test("the first resource refuses to compact the history, so that an update without a preview writes nothing", async () => {
  const { faults, state } = await Scenario.settled(plainSpec(3, { settings: { autoCompaction: { retention: 0 } } }));
  const { name, namespace, workload } = plainSpec();
  const inputs = { stack: "organization/etcd/test", place: { name, namespace, workload }, coming: plainSpec() };
  const declaring = faults.run((ports) => new Deployment(ports, state.dynamic, false).declare("identity", inputs));
  await expect(declaring).rejects.toThrow(/settings.autoCompaction.retention: is not set/);
});
