import { describeCreation, describeOnCluster, onScenario, type Scenario } from "./harness";
import { updateUnderLoad } from "./harness/operations/recorded-update";
import { makeStorageClass } from "./harness/operations/storage-class";
import { toVersion, V3_6, V3_7, withoutImages } from "./harness/operations/versions";
import { asPlanned, planLines } from "./harness/program/plan-lines";

interface Operation {
  name: string;
  edit: (scenario: Scenario) => Promise<void>;
  /** A line of its plan. */
  says: string;
  /** Number of members afterwards. Default: 3. */
  replicas?: number;
}

const set = (settings: Record<string, string>) => (scenario: Scenario) => scenario.stack.set(settings);

/** Each begins with what the one before has left. Other files test them over TLS. */
const OPERATIONS: Operation[] = [
  { name: "replicas 1 to 3", edit: set({ "etcd:replicas": "3" }), says: "grow: promote etcd-2 to a voter" },
  {
    name: "3.6 to 3.7",
    edit: (scenario) => toVersion(scenario, V3_7),
    says: "wait until the cluster speaks etcd 3.7",
  },
  {
    name: "3.7 down to 3.6",
    edit: (scenario) => toVersion(scenario, V3_6),
    says: "wait until the cluster speaks etcd 3.6",
  },
  {
    name: "defragment",
    edit: set({ "etcd:maintenance.defragment": "first" }),
    says: "maintenance: defragment etcd-0",
  },
  {
    name: "storage.class",
    edit: async ({ kube, stack }) => {
      await makeStorageClass(kube, "other");
      await stack.set({ "etcd:storage.class": "other" });
    },
    says: "replace: create a volume of StorageClass other for etcd-0",
  },
  {
    name: "replicas 3 to 1",
    edit: set({ "etcd:replicas": "1" }),
    says: "shrink: remove etcd-1 from the cluster",
    replicas: 1,
  },
];

describeOnCluster("the cluster is changed while clients write without TLS", describeOperations, withoutImages);

function describeOperations() {
  const { step, current } = onScenario({ name: "plaintext", replicas: 1, issuerKind: "Issuer" }, (scenario) =>
    toVersion(scenario, V3_6),
  );

  describeCreation("created with one member", step, current, "http");

  for (const operation of OPERATIONS) {
    step(
      `${operation.name}: as the preview says, and without a lost write`,
      () => change(current(), operation),
      900_000,
    );
  }
}

async function change(scenario: Scenario, { name, edit, says, replicas = 3 }: Operation): Promise<void> {
  const { stack } = scenario;
  await edit(scenario);
  const planned = planLines((await stack.preview()).stdout);
  expect(planned).toContain(says);
  // Clients know the members that stay.
  scenario.resize(Math.min(scenario.members.length, replicas));
  const seen = await updateUnderLoad(scenario, name, { from: "http", to: "http" }, async () => {
    const result = await stack.up({ skipPreview: true });
    scenario.resize(replicas);
    return result;
  });
  expect(independent(asPlanned(seen.recorded.steps))).toEqual(independent(planned));
  expect(seen.lost).toEqual([]);
  // The other client does not retry.
  expect(seen.writers.find((writer) => writer.name === "node")?.failures).toEqual([]);
  for (const { acknowledged } of seen.writers) expect(acknowledged).toBeGreaterThan(100);
  await stack.preview({ expectNoChanges: true });
}

/** The steps, whichever member leads. Kubernetes may make a volume before the update does, which then deletes that one, too. */
function independent(steps: string[]): string[] {
  return [...new Set(steps.filter((step) => !step.includes("move leadership")))].sort();
}
