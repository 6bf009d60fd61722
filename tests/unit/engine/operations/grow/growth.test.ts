import { Cluster, type Observation } from "../../../../../engine/cluster";
import { growthProblems, growVolumes, smallVolumes } from "../../../../../engine/operations/grow/growth";
import { Failure, type Ports } from "../../../../../engine/ports";
import { plainSpec, Scenario } from "../../../../simulation/world";

const GI = (count: number) => ({ storage: `${count}Gi` });

interface State {
  asked: number;
  has: number;
  /** The size that the storage system has refused for good. */
  refused?: number;
  conditions?: { type: string; status: string; message?: string }[];
}

const bigger = { ...plainSpec(), storage: { size: "16Gi" } };

/** A settled cluster whose claims are all in one state. */
async function withClaims<T>(
  { asked, has, refused, conditions = [] }: State,
  run: (observed: Observation) => Promise<T>,
  refuses?: string,
): Promise<T> {
  const scenario = await Scenario.settled(plainSpec());
  return scenario.faults.run(async (ports) => {
    const claim = {
      apiVersion: "v1",
      kind: "PersistentVolumeClaim",
      metadata: { name: "data" },
      spec: { resources: { requests: GI(asked) } },
      status: {
        capacity: GI(has),
        conditions,
        ...(refused && {
          allocatedResources: GI(refused),
          allocatedResourceStatuses: { storage: "ControllerResizeInfeasible" },
        }),
      },
    };
    const apply: Ports["kube"]["apply"] = async (object) => {
      if (refuses !== undefined) throw new Failure("forbidden", refuses);
      Object.assign(claim.spec, object.spec);
      scenario.world.timeline.after(5000, () => {
        claim.status.capacity = claim.spec.resources.requests;
      });
      return object;
    };
    const kube = { ...ports.kube, apply, get: async () => claim };
    const workload = scenario.world.workload!.live();
    return run({ cluster: new Cluster({ ...ports, kube }, plainSpec()), workload, pods: [] });
  });
}

test.each<[string, State, number[]]>([
  ["that ask for less", { asked: 8, has: 8 }, [0, 1, 2]],
  ["that have not grown yet", { asked: 16, has: 8 }, [0, 1, 2]],
  ["that are larger", { asked: 32, has: 32 }, []],
  [
    "whose file system the kubelet grows by itself",
    { asked: 16, has: 8, conditions: [{ type: "FileSystemResizePending", status: "True" }] },
    [],
  ],
])("finds volumes %s", async (_, state, found) => {
  expect(await withClaims(state, (observed) => smallVolumes(observed, bigger))).toEqual(found);
});

test("a preview says why a volume cannot grow", async () => {
  const why = "the storageclass that provisions the pvc must support resize";
  const problems = await withClaims(
    { asked: 8, has: 8 },
    ({ cluster }) => growthProblems(cluster, bigger, [1, 2]),
    why,
  );
  expect(problems).toMatchObject([{ path: "etcd:storage.size", value: "16Gi", rule: expect.stringContaining(why) }]);
  expect(problems[0]!.rule).toContain("PersistentVolumeClaim data/data-db-1 cannot grow");
  expect(problems[0]!.fix).toMatch(/^Set it back to 8Gi\./);
});

test("a volume that does not grow ends the update, with the reason", async () => {
  const conditions = [{ type: "ControllerResizeError", status: "True", message: "the pool is full" }];
  await withClaims({ asked: 16, has: 8, conditions }, async ({ cluster }) => {
    await expect(growVolumes(cluster, bigger, [0, 1, 2])).rejects.toThrow(
      "waited 900 s for PersistentVolumeClaim data-db-0 to grow to 16Gi: it has 8Gi; ControllerResizeError: the pool is full",
    );
  });
});

test.each([undefined, 9000])("a request that was too large is lowered (refused: %s)", async (refused) => {
  await withClaims({ asked: 9000, has: 8, refused }, async (observed) => {
    await growVolumes(observed.cluster, bigger, [0]);
    expect(await smallVolumes(observed, bigger)).toEqual([]);
  });
});

test("a size that the storage system refuses for good ends the update at once", async () => {
  await withClaims({ asked: 16, has: 8, refused: 16 }, async ({ cluster }) => {
    await expect(growVolumes(cluster, bigger, [0])).rejects.toThrow(/^etcd:storage.size = "16Gi": .*refuses.*smaller/s);
  });
});
