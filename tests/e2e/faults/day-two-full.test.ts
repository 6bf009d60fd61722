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

  describeFault(GROUP, step, current, {
    ...PLAINTEXT,
    during: "moving to another StorageClass",
    fault: "the provider is killed while the first member has no volume",
    edit: async ({ kube, stack }) => {
      await makeStorageClass(kube, "other");
      await stack.set({ "etcd:storage.class": "other" });
    },
    happens: killed("provider", atStep({ during: "replace", kind: "delete-volume" })),
    // Each removed member may get a pod on its old volume. The controller may also create one volume in the instant
    // between the update's two calls, and a pod on it. None of these pods starts.
    restarts: [3, 7],
    failedStarts: [0, 4],
    readyStarts: 3,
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
