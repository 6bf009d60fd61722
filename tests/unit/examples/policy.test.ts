import type { PolicyPackArgs, ResourceValidationPolicy } from "@pulumi/policy";
import { UNKNOWN } from "../../../components/providers/base";
import { kubernetesProviders } from "../../../components/providers/kubernetes";
import { toWire } from "../../../components/state/wire";
import type { EtcdSpec } from "../../../config";
import { plainSpec, Scenario, tlsSpec } from "../../simulation/world";

const packs: PolicyPackArgs[] = [];

jest.mock("@pulumi/policy", () => ({
  PolicyPack: class {
    constructor(_: string, args: PolicyPackArgs) {
      packs.push(args);
    }
  },
}));

const ROLLOUT = "pulumi-nodejs:dynamic/etcd:Rollout";
const spec = plainSpec(3);
const restart = plainSpec(3, { rollout: { stepTimeout: "2m", restart: "1" } });

/** The inputs of Rollout in the preview of a change. Pulumi passes these to a policy. */
async function previewed(to: EtcdSpec, scenario?: Scenario): Promise<Record<string, unknown>> {
  const { faults, state } = scenario ?? (await Scenario.settled(spec));
  const { inputs: last } = state.dynamic.resources.get("rollout ")!;
  return faults.run(async (ports) => {
    const report = { step() {}, plan() {}, warn() {}, progress() {} };
    const { rollout } = kubernetesProviders(() => ({ ...ports, report }));
    const { inputs } = await rollout.check(last, { ...last, ...toWire({ spec: to, dryRun: true }) });
    return inputs;
  });
}

async function violations(type: string, props: Record<string, unknown>, index = 0): Promise<string[]> {
  const policy = packs[0]!.policies[index] as ResourceValidationPolicy;
  const found: string[] = [];
  const validate = policy!.validateResource as (args: object, report: (message: string) => void) => void;
  validate({ type, props }, (message) => found.push(message));
  return found;
}

beforeAll(() => require("../../../examples/policy"));

test("an update that restarts members is refused", async () => {
  expect(await violations(ROLLOUT, await previewed(restart))).toEqual(["this update restarts members (restarts: 3)"]);
});

test.each([
  [
    "replaces the data of the cluster",
    { backup: { schedule: "0 3 * * *", restore: { snapshot: "db-20260101T030000Z.db" } } },
  ],
  ["deletes volumes (deletedVolumes: 1)", { rollout: { replace: "db-1" } }],
])("an update that %s is refused", async (what, change) => {
  expect(await violations(ROLLOUT, await previewed(plainSpec(3, change)))).toEqual([`this update ${what}`]);
});

test("an update without restarts is allowed", async () => {
  expect(await violations(ROLLOUT, await previewed(spec))).toEqual([]);
});

test("an update whose restarts the preview does not know is refused", async () => {
  const inputs = await previewed({ ...spec, namespace: UNKNOWN });
  expect(await violations(ROLLOUT, inputs)).toEqual([expect.stringMatching(/^this update may restart members/)]);
});

test("an update that replaces the workload of a failed first install is refused", async () => {
  const scenario = new Scenario(spec);
  const wrong = plainSpec(3, { rollout: { stepTimeout: "1m" }, storage: { class: "absent" } });
  await expect(scenario.once(wrong)).rejects.toThrow("get no volume");
  expect(await violations(ROLLOUT, await previewed(spec, scenario), 3)).toEqual([
    expect.stringContaining("replaces the workload"),
  ]);
  expect(await violations(ROLLOUT, await previewed(restart), 3)).toEqual([]);
});

test("other resources are allowed, whatever properties they have", async () => {
  expect(await violations("kubernetes:core/v1:Service", {})).toEqual([]);
});

test("known workloads and unseen clients have a policy each", async () => {
  const unseen = await previewed(tlsSpec(3));
  expect(await violations(ROLLOUT, unseen, 1)).toEqual([]);
  expect(await violations(ROLLOUT, unseen, 2)).toEqual([expect.stringContaining("cannot see")]);
  const known = { cost: { cutsOff: { workloads: ["deployment/web"], unseenClients: true } } };
  expect(await violations(ROLLOUT, known, 1)).toEqual(["this update cuts off deployment/web"]);
});
