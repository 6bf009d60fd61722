import { UNKNOWN } from "../../../components/providers/base";
import { identity } from "../../../components/providers/identity";
import { Command } from "../../../components/providers/session";
import { newBackupSize, parseSpec } from "../../../config";
import { keepVersion } from "../../../engine/driver/hosts-kept";
import { finalStage, renderWorkload } from "../../../manifests";
import { plainSpec, Scenario } from "../../simulation/world";
import { OWNER } from "../../simulation/world/program";
import { Deployment, DynamicState } from "../../simulation/world/pulumi";

const at = (version) => plainSpec(3, { version });
const LATER = "3.8.0";

/** The stack's default after an update by a package with a later one. */
async function defaultOf({ faults, state }, more = {}, dynamic = state.dynamic) {
  const { name, namespace, workload } = plainSpec();
  const inputs = {
    stack: "organization/etcd/test",
    place: { name, namespace, workload },
    defaultVersion: LATER,
    ...more,
  };
  return (await faults.run((ports) => new Deployment(ports, dynamic, false).declare("identity", inputs)))
    .defaultVersion;
}

jest.setTimeout(60_000);

test("a new cluster gets the package's default", async () => {
  expect(await defaultOf(new Scenario(plainSpec()))).toBe(LATER);
});

test("a revert of `version` returns to the stack's default, also if the cluster is not known yet", async () => {
  const scenario = await Scenario.settled(at("3.6.16"));
  expect(await defaultOf(scenario)).toBe("3.6.16");
  await scenario.once(at("3.6.17"));
  expect(await defaultOf(scenario)).toBe("3.6.16");
  expect(await defaultOf(scenario, { connection: UNKNOWN })).toBe("3.6.16");
});

test("after a lost state, the version is that of the members, and not of a template that none runs", async () => {
  const scenario = await Scenario.settled(at("3.6.16"));
  const edited = renderWorkload(at("3.6.17"), { stage: finalStage(plainSpec()) }, { owner: OWNER });
  await scenario.faults.run(({ kube }) => kube.apply(edited));
  expect(await defaultOf(scenario, { adopt: OWNER.split(" ")[1] }, new DynamicState())).toBe("3.6.16");
});

// The simulated hosts have no versions, so members on Kubernetes answer in their place.
test.each([
  ["a new cluster", {}, {}, LATER],
  ["the state of an earlier release", { spec: at("3.6.16") }, {}, "3.6.16"],
  ["a state that does not fit the binary", { spec: at("3.5.36") }, {}, "3.6.17"],
  ["a lost state", {}, { adopt: "id" }, "3.6.17"],
  ["a revert", { spec: at("3.6.17"), keptVersion: "3.5.36" }, {}, "3.5.36"],
])("the version on hosts for %s", async (_, olds, access, version) => {
  const { faults } = await Scenario.settled(at("3.6.17"));
  const news = { spec: { ...plainSpec(), version: LATER }, access, defaultVersion: LATER };
  expect(await faults.run((ports) => keepVersion(ports, olds, news))).toMatchObject({
    keptVersion: version,
    spec: { version },
  });
});

describe("the default size of the volume for snapshots", () => {
  async function sizeOf({ faults }, olds, more = {}) {
    const { name, namespace, workload } = plainSpec();
    const news = { stack: "organization/etcd/test", place: { name, namespace, workload }, backupSize: "40Gi", ...more };
    const inputs = { ...news, ...identity.inputsWithoutPlan(olds, news) };
    const { backupSize } = {
      ...inputs,
      ...(await faults.run((ports) => identity.check(ports, olds, inputs, new Command().sessionOf({})))),
    };
    return backupSize;
  }

  async function running() {
    const scenario = await Scenario.settled(plainSpec());
    const claim = { metadata: { name: "db-backups" }, spec: { resources: { requests: { storage: "16Gi" } } } };
    scenario.world.surroundings.set("PersistentVolumeClaim/db-backups", claim);
    return scenario;
  }

  const ownerId = OWNER.split(" ")[1];

  test("is the new one for a new cluster", async () => {
    expect(await sizeOf(new Scenario(plainSpec()), {})).toBe("40Gi");
  });

  test("stays for the state of an earlier release, and after a lost state", async () => {
    expect(await sizeOf(await running(), { ownerId })).toBe("16Gi");
    expect(await sizeOf(await running(), {}, { adopt: ownerId })).toBe("16Gi");
  });

  test("stays when the quota changes", async () => {
    const olds = { ownerId, backupSize: "20Gi" };
    expect(await sizeOf(await running(), olds)).toBe("20Gi");
  });

  test.each([
    [{}, "20Gi"],
    [{ settings: { quota: "4Gi" } }, "40Gi"],
    [{ settings: { quota: "64Mi" } }, "16Gi"],
    [
      {
        settings: { quota: "8Gi" },
        storage: { size: "20Gi" },
        backup: { schedule: "@daily", retention: { count: 3 } },
      },
      "44Gi",
    ],
  ])("a new volume for %j has %s", (config, size) => {
    expect(newBackupSize(parseSpec({ backup: { schedule: "@daily" }, ...config }).spec)).toBe(size);
  });
});
