import "./world/quick";
import { previewRollout } from "../../engine/update";
import { type Edit, issuer, memory, Operator, RESTART } from "./advice/operator";
import { printed } from "./world/failures";
import { needMemory } from "./world/mistakes";
import { OWNER, upWithoutPreview } from "./world/program";

const COMMAND = /Run `kubectl -n data scale statefulset db --replicas=(\d)`, and then the update again/;

function scale({ world }: Operator, replicas: number): void {
  const { object } = world.workload;
  world.disturbedAt = world.now();
  world.changeWorkload({ ...object, spec: { ...object.spec, replicas } });
}

async function scaled(replicas: number, config: Edit = {}, isSecure = false): Promise<Operator> {
  const operator = new Operator(isSecure, "ETCD_NO_ANSWER");
  await operator.begin({ rollout: { stepTimeout: "2m" }, ...config });
  scale(operator, replicas);
  operator.wait();
  return operator;
}

/** Runs the printed command, and the update right afterwards. */
async function follow(operator: Operator, advice: string): Promise<void> {
  expect(advice).toMatch(COMMAND);
  scale(operator, Number(COMMAND.exec(advice)[1]));
  operator.wait();
  await operator.succeeds();
  await operator.verify();
}

test("the warning counts the members of the cluster, not its pods", async () => {
  const { scenario } = await scaled(1);
  const warnings = [];
  const { spec } = scenario.state;
  const preview = (ports) =>
    previewRollout(
      { ...ports, report: { ...ports.report, warn: (line) => warnings.push(line) } },
      { spec, owner: OWNER },
      spec,
    );
  await expect(scenario.faults.run(preview)).rejects.toThrow(COMMAND);
  expect(warnings).toEqual([expect.stringContaining("0 of 3 members are ready")]);
});

describe.each([0, 1])("a workload of three members that is scaled to %i", (replicas) => {
  test.each([
    ["no change", {}, {}],
    ["another template", {}, RESTART],
    ["more members", {}, { replicas: 5 }],
    ["fewer members", {}, { replicas: 1 }],
    ["adding TLS", {}, issuer("ca-a")],
    ["another CA", issuer("ca-a"), issuer("ca-b")],
    ["a rotation", issuer("ca-a"), { tls: { rotate: "1" } }],
    ["removing TLS", issuer("ca-a"), { tls: undefined }],
  ])("refuses %s before anything changes, with or without a preview", async (_, config, edit) => {
    const operator = await scaled(replicas, config);
    const { world, scenario } = operator;
    const { certManager, configMaps } = world;
    const objects = () =>
      JSON.stringify([world.workload.object, ...configMaps, ...certManager.certificates, ...certManager.secrets]);
    const before = objects();
    const advice = await operator.fails(edit);
    const error = await scenario.faults
      .run((ports) => upWithoutPreview(ports, operator.spec, scenario.state))
      .catch(printed);
    expect([error, objects()]).toEqual([advice, before]);
    expect(advice).toContain(`has 3 members, but somebody has scaled its StatefulSet to ${replicas}`);
    await follow(operator, advice);
  });
});

test.each([
  [1, 0],
  [5, 2],
])("%i members with mTLS and users come back from %i", async (members, replicas) => {
  const operator = await scaled(replicas, { replicas: members, rollout: { replace: undefined } }, true);
  await follow(operator, await operator.fails(issuer("ca-b")));
});

test("a workload that is scaled to 2 gets the same advice if another member is down", async () => {
  const operator = await scaled(2, memory("1Gi"));
  needMemory(operator.world, ["db-1"], "2Gi");
  await follow(operator, await operator.fails(memory("4Gi")));
});

test.each([2, 5])("with a quorum, the update itself scales it back from %i, and changes the CA", async (replicas) => {
  const operator = await scaled(replicas, issuer("ca-a"));
  await operator.succeeds(issuer("ca-b"));
  await operator.verify();
});

test("a member that an interrupted update has removed is not asked for", async () => {
  const operator = new Operator(false, "ETCD_NO_ANSWER");
  await operator.begin({ replicas: 5 });
  const { world, scenario } = operator;
  scenario.disturb([{ kind: "kill-after", at: "apply StatefulSet db" }]);
  operator.edit({ replicas: 3 });
  await expect(scenario.once(operator.spec)).rejects.toThrow();
  scenario.disturb([]);
  operator.wait();
  expect(world.replicas).toBe(4);
  scale(operator, 0);
  operator.wait();
  const advice = await operator.fails();
  expect(advice).toContain("--replicas=4");
  await follow(operator, advice);
});
