import { describeCreation, describeFault, describeOnCluster, killed, onScenario } from "../harness";
import { backUpOnRequest, snapshotsOf, takeSnapshot } from "../harness/operations/snapshots";
import { makeStorageClass } from "../harness/operations/storage-class";
import { toVersion, V3_6, withoutImages } from "../harness/operations/versions";
import { afterStep, atStep, inRollingRestart } from "../harness/program/moments";

const GROUP = "Other operations than TLS";
/** Other files have these operations over TLS. */
const PLAINTEXT = { from: "http", to: "http" } as const;

describeOnCluster("faults: other operations than TLS", describeOperations, withoutImages);

function describeOperations() {
  const { step, current } = onScenario({ name: "day-two", replicas: 3, issuerKind: "Issuer" }, backUpOnRequest);

  describeCreation("created without TLS", step, current, "http");

  describeFault(GROUP, step, current, {
    ...PLAINTEXT,
    during: "3 to 5 members",
    fault: "the provider is killed while the first new member joins",
    edit: ({ stack }) => stack.set({ "etcd:replicas": "5" }),
    happens: async (run) => {
      await killed("provider", atStep({ during: "scale-up", kind: "promote", member: "etcd-3" }))(run);
      run.scenario.resize(5);
    },
    restarts: 0,
    takesTwoDown: "a new member counts as down until it has joined",
  });

  describeFault(GROUP, step, current, {
    ...PLAINTEXT,
    during: "5 to 3 members",
    fault: "the CLI is killed after the first member has left",
    edit: async (scenario) => {
      scenario.resize(3);
      await scenario.stack.set({ "etcd:replicas": "3" });
    },
    happens: killed(
      "CLI",
      atStep(
        { during: "scale-down", kind: "remove", member: "etcd-3" },
        { during: "scale-down", kind: "move-leader", member: "etcd-3" },
      ),
    ),
    // A member that was stopped, but not removed yet, comes back until the next update.
    restarts: [0, 1],
  });

  describeFault(GROUP, step, current, {
    ...PLAINTEXT,
    during: "a defragmentation",
    fault: "the provider is killed after the first member",
    edit: ({ stack }) => stack.set({ "etcd:maintenance.defragment": "first" }),
    happens: killed("provider", afterStep({ during: "maintenance", kind: "defragment" })),
    restarts: 0,
  });

  describeFault(GROUP, step, current, {
    ...PLAINTEXT,
    during: "moving to another StorageClass",
    fault: "the provider is killed while the first member has no volume",
    edit: async ({ kube, stack }) => {
      await makeStorageClass(kube, "other");
      await stack.set({ "etcd:storage.class": "other" });
    },
    happens: killed("provider", atStep({ during: "replace", kind: "delete-volume" })),
    // If the controller makes a volume first, its pod ends, and another one follows.
    restarts: [3, 6],
    failedStarts: [0, 3],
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
  describeFault(GROUP, step, current, {
    ...PLAINTEXT,
    during: "a downgrade from etcd 3.7 to 3.6",
    fault: "the provider is killed after the first member runs the old release",
    edit: (scenario) => toVersion(scenario, V3_6),
    happens: killed("provider", inRollingRestart(1, "restart")),
    restarts: 3,
  });
}
