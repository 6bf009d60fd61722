import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "../../../components";
import { NEWEST_PATCHES } from "../../../config/bugs/table";
import { Scenario, tlsSpec } from "../../simulation/world";
import { previewProgram } from "./preview";

const imagesIn = (object) => new Set(JSON.stringify(object).match(/quay[^"]+/g));

test.each([
  ["af32621", "3.6.16"],
  ["cb9b8f1", "3.7.3"],
  ["608230b1", "3.7.3"],
  ["691e4637", "3.7.3"],
  ["cb029d1b", "3.7.3"],
  ["0.4.0", "3.7.3"],
  ["0.5.0", "3.7.3"],
  ["0.6.0", "3.7.5"],
  ["0.7.0", "3.7.5"],
])(
  "the program of %s previews no restart of its etcd %s",
  async (release, version) => {
    const scenario = await Scenario.settled(tlsSpec(3, { version, defaults: undefined }));
    const { declared, outputs, rollout, warnings } = await previewProgram(
      () => require(`./${release}/program`),
      scenario,
    );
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
    expect(declared["HostRollout machines"]).toMatchObject({
      spec: { replicas: 1 },
      defaultVersion: expect.any(String),
    });
    expect(outputs.names).toContain("controller-0");
  },
  120_000,
);

test.each([
  ["no version", "3.6.16", {}, 0],
  ["an empty Output", "3.6.16", { version: pulumi.output(undefined) }, 0],
  ["a version", "3.7.3", { version: pulumi.output("3.7.3") }, 3],
  ["an image", "3.6.17", { image: "quay.io/coreos/etcd:v3.6.17" }, 3],
])(
  "with %s, members and backups of etcd 3.6.16 get %s",
  async (_, version, chosen, restarts) => {
    const scenario = await Scenario.settled(tlsSpec(3, { version: "3.6.16", tls: undefined, defaults: undefined }));
    const args = { name: "db", namespace: "data", replicas: 3, backup: { schedule: "@daily" }, ...chosen };
    const { declared, rollout } = await previewProgram(() => ({ urn: new EtcdCluster("db", args).urn }), scenario);
    expect(rollout.cost.restarts).toBe(restarts);
    for (const kind of ["StatefulSet", "CronJob"])
      expect(imagesIn(declared[`${kind} db`])).toEqual(new Set([`quay.io/coreos/etcd:v${version}`]));
  },
  120_000,
);
