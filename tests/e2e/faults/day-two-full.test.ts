import { describeFault, describeOnCluster, killed, onScenario } from "../harness";
import { backUpOnRequest, snapshotsOf, takeSnapshot } from "../harness/operations/snapshots";
import { makeStorageClass } from "../harness/operations/storage-class";
import { atStep } from "../harness/program/moments";
import { create } from "./create";

const GROUP = "Operations that delete volumes";
/** Other files have these operations over TLS. */
const PLAINTEXT = { from: "http", to: "http" } as const;

describeOnCluster("faults: operations that delete volumes", describeOperations);

function describeOperations() {
  const { step, current } = onScenario({ name: "day-two", replicas: 3, issuerKind: "Issuer" }, backUpOnRequest);

  step("is created without TLS", () => create(current()));

  /** How often the workload's controller created the next volume before the update did, which then deleted it. */
  let controllersVolumes = 0;

  describeFault(GROUP, step, current, {
    ...PLAINTEXT,
    during: "moving to another StorageClass",
    fault: "the provider is killed while the first member has no volume",
    edit: async ({ kube, stack }) => {
      await makeStorageClass(kube, "other");
      await stack.set({ "etcd:storage.class": "other" });
    },
    happens: async (run) => {
      await killed("provider", atStep({ during: "replace", kind: "delete-volume" }))(run);
      const update = run.start();
      await update.succeed();
      const deletions = update.printed.match(/delete the volume of \S+: done/g);
      controllersVolumes = deletions.length - new Set(deletions).size;
    },
    // A removed member may get a pod on its old volume, and one on each volume that the controller creates. Neither starts.
    get restarts() {
      return [3, 6 + controllersVolumes];
    },
    get failedStarts() {
      return [0, 3 + controllersVolumes];
    },
  });

  describeFault(GROUP, step, current, {
    ...PLAINTEXT,
    during: "the restore of a snapshot",
    fault: "the provider is killed after the volumes were deleted",
    edit: async (scenario) => {
      await takeSnapshot(scenario, "first");
      const [snapshot] = await snapshotsOf(scenario);
      await scenario.stack.set({ "etcd:backup.restore.snapshot": snapshot! });
    },
    happens: killed("provider", atStep({ during: "restore", kind: "write" })),
    restarts: 3,
    stopsWrites: "all members are stopped",
    takesTwoDown: "all members are stopped",
    losesWrites: "the data of the snapshot replaces them",
  });
}
