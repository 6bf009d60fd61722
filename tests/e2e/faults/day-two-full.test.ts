import { describeCreation, describeFault, describeOnCluster, killed, OVER_TLS, onScenario } from "../harness";
import { withoutShell } from "../harness/cluster/run-pod";
import { putUserSecret } from "../harness/cluster/user-secret";
import { snapshotsOf, takeSnapshot } from "../harness/operations/snapshots";
import { makeStorageClass } from "../harness/operations/storage-class";
import { toVersion, V3_6, V3_7, withoutImages } from "../harness/operations/versions";
import { atStep, inRollingRestart, withResult } from "../harness/program/moments";

const GROUP = "Other operations than TLS";
const SECRET = "database-root";

describeOnCluster("faults: other operations than TLS", () => {
  const { step, current } = onScenario({ name: "day-two", replicas: 3, issuerKind: "Issuer" }, (scenario) =>
    scenario.addTls(),
  );

  describeCreation("created with TLS", step, current, "https");

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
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
    ...OVER_TLS,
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
    ...OVER_TLS,
    during: "a defragmentation",
    fault: "the provider is killed after the first member",
    edit: ({ stack }) => stack.set({ "etcd:maintenance.defragment": "first" }),
    happens: killed("provider", withResult({ during: "maintenance", kind: "defragment" })),
    restarts: 0,
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "the replacement of a member",
    fault: "the CLI is killed after the member was removed",
    edit: ({ stack }) => stack.set({ "etcd:rollout.replace": "etcd-1" }),
    happens: killed("CLI", atStep({ during: "replace", kind: "delete-volume", member: "etcd-1" })),
    restarts: [1, 2],
    failedStarts: [0, 1],
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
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
    ...OVER_TLS,
    during: "turning etcd's authentication on",
    fault: "the provider is killed after the first user was created",
    // The name in the clients' certificate is root.
    edit: async ({ kube, namespace, stack }) => {
      await putUserSecret(kube, namespace, SECRET, { name: "root", password: "correct-horse-battery" });
      await stack.set({ "etcd:auth.secretName": SECRET, "etcd:auth.enabled": "true" });
    },
    happens: killed("provider", atStep({ during: "users", kind: "add-role" }, { during: "users", kind: "add-user" })),
    restarts: 0,
  });
});

describeOnCluster("faults: a restore", describeRestore, withoutShell);

function describeRestore() {
  const { step, current } = onScenario(
    { name: "day-two-restore", replicas: 3, issuerKind: "Issuer" },
    async (scenario) => {
      const { shellImage } = scenario.environment;
      await scenario.addTls();
      await scenario.stack.set({
        "etcd:backup.schedule": "0 0 1 1 *",
        "etcd:backup.volume.size": "256Mi",
        ...(shellImage && { "etcd:backup.image": shellImage }),
      });
    },
  );

  describeCreation("created with TLS", step, current, "https");

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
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

describeOnCluster("faults: other versions of etcd", describeVersions, withoutImages);

function describeVersions() {
  const { step, current } = onScenario(
    { name: "day-two-versions", replicas: 3, issuerKind: "Issuer" },
    async (scenario) => {
      await scenario.addTls();
      await toVersion(scenario, V3_6);
    },
  );

  describeCreation(`created with etcd ${V3_6}`, step, current, "https");

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "an upgrade from etcd 3.6 to 3.7",
    fault: "the CLI is killed after the first member runs the new release",
    edit: (scenario) => toVersion(scenario, V3_7),
    happens: killed("CLI", inRollingRestart(1, "restart")),
    restarts: 3,
  });

  describeFault(GROUP, step, current, {
    ...OVER_TLS,
    during: "a downgrade from etcd 3.7 to 3.6",
    fault: "the provider is killed after the first member runs the old release",
    edit: (scenario) => toVersion(scenario, V3_6),
    happens: killed("provider", inRollingRestart(1, "restart")),
    restarts: 3,
  });
}
