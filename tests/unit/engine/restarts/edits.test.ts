import { Cluster } from "../../../../engine/cluster/cluster";
import { Failure, type Ports } from "../../../../engine/ports";
import { previewRollout, verifyMembership } from "../../../../engine/update";
import { OWNER, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";

const tls = tlsSpec(3);

const request = (scenario: Scenario) => ({ spec: tls, owner: OWNER, finalCas: scenario.state.trust!.settled });

/** Edits the image in the template, and recreates every pod from it. */
function editAndRoll({ world }: Scenario): void {
  world.people.editImage("example.org/etcd", "edited");
  world.timeline.advance(10_000);
  for (const pod of [...world.pods]) world.deletePod(pod);
  world.timeline.advance(60_000);
}

test("if somebody edited the template and restarted the members, a preview shows it and an ordinary pass reverts it", async () => {
  const scenario = await Scenario.settled(tls);
  editAndRoll(scenario);
  const { plan } = await scenario.faults.run((ports) => previewRollout(ports, request(scenario), tls));
  expect(plan.filter((step) => step.includes(": restart "))).toHaveLength(3);
  expect(plan[0]).toContain("set the member template");
  const { recorded, planned } = await scenario.once(tls);
  expect(recorded).toEqual(planned);
  scenario.checkReached(tls);
  scenario.verify();
});

test("fields that the API server or others add to the template are no edit", async () => {
  const scenario = await Scenario.settled(tls);
  scenario.world.people.annotateTemplate({ "example.org/injected": "yes" });
  scenario.world.timeline.advance(10_000);
  for (const pod of [...scenario.world.pods]) scenario.world.deletePod(pod);
  scenario.world.timeline.advance(60_000);
  const { plan } = await scenario.faults.run((ports) => previewRollout(ports, request(scenario), tls));
  expect(plan).toEqual([]);
});

test.each([
  ["writes it in another unit", true],
  ["has no dry run", false],
])("a difference is no edit if the API server %s", async (_, answers) => {
  const scenario = await Scenario.settled(tls);
  editAndRoll(scenario);
  const { plan } = await scenario.faults.run((ports) => {
    const live = scenario.world.workload!.object;
    const apply: Ports["kube"]["apply"] = async (object, options) => {
      if (!options?.dryRun) return ports.kube.apply(object, options);
      if (!answers) throw new Failure("invalid", "admission webhook does not support dry run");
      return live;
    };
    return previewRollout({ ...ports, kube: { ...ports.kube, apply } }, request(scenario), tls);
  });
  expect(plan).toEqual([]);
});

test.each([
  ["writes the workload", tlsSpec(5), 3],
  ["leaves the workload alone", tls, 0],
])("a new admission policy restarts the members only if the update %s", async (_, spec, restarts) => {
  const scenario = await Scenario.settled(tls);
  const { steps } = await scenario.faults.run((ports) => {
    const apply = async (object) => {
      const admitted = JSON.parse(JSON.stringify(object));
      if (admitted.spec.template) admitted.spec.template.spec.imagePullSecrets = [{ name: "mirror" }];
      return admitted;
    };
    return previewRollout({ ...ports, kube: { ...ports.kube, apply } }, { ...request(scenario), spec }, tls);
  });
  expect(steps.filter(({ kind }) => kind === "restart").map(({ purposes }) => purposes)).toEqual(
    Array(restarts).fill([{ kind: "admission", workload: "StatefulSet" }]),
  );
});

test("if the API server cannot be reached, the preview fails instead of missing an edit", async () => {
  const scenario = await Scenario.settled(tls);
  editAndRoll(scenario);
  const preview = scenario.faults.run((ports) => {
    const apply = async () => {
      throw new Failure("unreached", "connect ECONNREFUSED");
    };
    return previewRollout({ ...ports, kube: { ...ports.kube, apply } }, request(scenario), tls);
  });
  await expect(preview).rejects.toThrow("ECONNREFUSED");
});

describe("if the workload is missing, a cluster", () => {
  const plain = plainSpec(3);
  const object = (kind: string) => ({ apiVersion: "v1", kind, metadata: { name: "x" } });
  const preview = (scenario: Scenario, previous?: typeof plain) =>
    scenario.faults.run((ports) => previewRollout(ports, { spec: plain, owner: OWNER }, previous));

  test("of the stack's state is refused if none of its objects exist", async () => {
    const asked = preview(new Scenario(plain), plain);
    await expect(asked).rejects.toThrow("the stack's state has a cluster that does not exist here");
    await expect(asked).rejects.toThrow("is this the right context?");
  });

  test("of the stack's state gets a note with the fix if its volumes exist", async () => {
    const scenario = new Scenario(plain);
    scenario.world.surroundings.set("PersistentVolumeClaim/data-db-1", object("PersistentVolumeClaim"));
    const { notes } = await preview(scenario, plain);
    expect(notes).toEqual([expect.stringMatching(/was deleted by somebody.*pulumi refresh.*pulumi up/)]);
  });

  test("of the stack's state gets no note if only its Service exists: its first update was interrupted", async () => {
    const scenario = new Scenario(plain);
    scenario.world.surroundings.set("Service/db", object("Service"));
    expect((await preview(scenario, plain)).notes).toEqual([]);
  });

  test("that is not in the stack's state is new", async () => {
    expect((await preview(new Scenario(plain))).notes).toEqual([]);
  });
});

test("the verification immediately reports a template that was changed after the walk, for example by a transform", async () => {
  const scenario = await Scenario.settled(tls);
  scenario.world.people.annotateTemplate({ "example.org/by-a-transform": "yes" });
  scenario.world.timeline.advance(10_000);
  const begun = scenario.world.now();
  await scenario.faults.run((ports) =>
    expect(verifyMembership(new Cluster(ports, tls))).rejects.toThrow(
      /changed after the rolling restart, by a transform/,
    ),
  );
  expect(scenario.world.now() - begun).toBeLessThan(5000);
});
