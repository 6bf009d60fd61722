import { Failure } from "../../../engine/ports";
import { needMemory } from "../world/mistakes";
import { quota } from "./data";
import { issuer, memory, type Operator, RESTART, type Stories } from "./operator";

/** The owner stays, as after `adopt`. */
function loseState({ scenario: { state } }: Operator): void {
  const { resources } = state.dynamic;
  for (const [key, { kind }] of resources) if (kind !== "identity") resources.delete(key);
}

/** Kubernetes refuses the pods for which this holds. */
function refusePods({ world: { room } }: Operator, isRefused: (pod) => boolean): void {
  const admit = room.admit.bind(room);
  room.admit = (pod) => {
    if (isRefused(pod)) room.close("policy", 1);
    try {
      return admit(pod);
    } finally {
      room.open();
    }
  };
}

export const KUBERNETES: Stories = {
  ETCD_KUBE_ERROR: {
    async "Kubernetes rejects a field of the template during a change of the CA, and it is corrected"(operator) {
      await operator.begin(issuer("ca-a"));
      await operator.isKilled(issuer("ca-b"), 2);
      const { world } = operator;
      const apply = world.applyWorkload.bind(world);
      world.applyWorkload = (object) => {
        if (JSON.stringify(object).includes("rejected")) throw new Failure("invalid", "spec.template is invalid");
        apply(object);
      };
      await operator.fails({ pod: { labels: { team: "rejected" } } });
      await operator.succeeds({ pod: { labels: { team: "storage" } } });
    },
  },
  ETCD_PREREQUISITE_MISSING: {
    async "the new issuer is deleted during a change of the CA, which is reverted"(operator) {
      await operator.begin(issuer("ca-a"));
      await operator.isKilled(issuer("ca-b"), 2);
      operator.world.certManager.issuers.delete("Issuer/ca-b");
      await operator.fails();
      await operator.succeeds(issuer("ca-a"));
    },
    async "the issuer is deleted, and another is named"(operator) {
      await operator.begin(issuer("ca-a"));
      operator.world.certManager.issuers.delete("Issuer/ca-a");
      await operator.fails({ tls: { clients: [{ name: "orders" }] } });
      await operator.succeeds(issuer("ca-b"));
    },
    async "a CRD is missing, and the key is removed"(operator) {
      await operator.begin();
      await operator.fails({ monitoring: { podMonitor: {} } });
      await operator.succeeds({ monitoring: undefined });
    },
  },
  ETCD_POD_REJECTED: {
    async "a policy begins to refuse the limit of an unfinished update, and a lower one is set"(operator) {
      await operator.begin(memory("1Gi"));
      await operator.isKilled(memory("64Gi"), 2);
      refusePods(operator, ({ spec }) => spec.containers[0].resources?.limits?.memory === "64Gi");
      await operator.fails();
      await operator.succeeds(memory("4Gi"));
    },
  },
  ETCD_POD_UNSCHEDULABLE: {
    async "the node gets a taint during a rolling restart, and a toleration is added"(operator) {
      await operator.begin();
      await operator.isKilled(RESTART, 2);
      operator.taintNode("databases");
      await operator.fails();
      await operator.succeeds({ pod: { tolerations: [{ key: "databases", operator: "Exists" }] } });
    },
    async "an autoscaler will add the node, and the check is skipped"(operator) {
      await operator.begin();
      await operator.fails({ pod: { nodeSelector: { pool: "new" } } });
      await operator.succeeds({ rollout: { skipChecks: ["nodes"] } });
    },
  },
  ETCD_WORKLOAD_MISMATCH: {
    async "the state is lost after the volumes have grown, and the printed size is set"(operator) {
      await operator.begin({ storage: { size: "10Gi" } });
      await operator.succeeds({ storage: { size: "20Gi" } });
      loseState(operator);
      const [, size] = /Set it to (\w+) for one update/.exec(await operator.fails());
      await operator.succeeds({ storage: { size } });
      await operator.succeeds({ storage: { size: "20Gi" } });
    },
    async "the state is lost after a move to another StorageClass, and the printed one is set"(operator) {
      await operator.begin({ storage: { class: "standard" } });
      await operator.succeeds({ storage: { class: "fast" } });
      loseState(operator);
      const [, name] = /Set it to "(\w+)" for one update/.exec(await operator.fails());
      await operator.succeeds({ storage: { class: name } });
    },
    async "the state is lost, and the printed number of members is set"(operator) {
      await operator.begin();
      loseState(operator);
      const [, replicas] = /Set it to (\d) to adopt/.exec(await operator.fails({ replicas: 5 }));
      await operator.succeeds({ replicas: Number(replicas) });
    },
  },
  ETCD_CHANGED_EXTERNALLY: {
    async "somebody edits the image during a rolling restart, and it is put into the config"(operator) {
      await operator.begin();
      operator.afterRestarts(1, () => operator.world.people.editImage("example.org/mirror", "1"));
      await operator.fails(RESTART);
      const { image } = operator.world.workload.object.spec.template.spec.containers[0];
      await operator.succeeds({ image });
    },
  },
};

/** A database that is nearly full, and has not raised the alarm yet. */
async function nearlyFull(operator: Operator): Promise<void> {
  await operator.begin(quota("4Gi"));
  operator.world.databases.write(4094);
}

export const ALERTS: Stories = {
  etcdMembersMissing: {
    async "two members are OOMKilled, and the limit is raised"(operator) {
      await operator.begin(memory("1Gi"));
      needMemory(operator.world, ["db-0", "db-2"], "2Gi");
      await operator.succeeds(memory("4Gi"));
    },
  },
  etcdDatabaseQuotaLowSpace: {
    async "the quota and the volumes are raised together"(operator) {
      await nearlyFull(operator);
      await operator.succeeds({ ...quota("8Gi"), storage: { size: "50Gi" } });
    },
  },
  etcdHighFsyncDurations: {
    async "a faster StorageClass is set"(operator) {
      await operator.begin();
      await operator.succeeds({ storage: { class: "fast" } });
    },
  },
  etcdMemberCommunicationSlow: {
    async "a heartbeat above a round trip of 300 ms is set, with ten times that for elections"(operator) {
      await operator.begin();
      await operator.succeeds({ settings: { heartbeatInterval: "400ms", electionTimeout: "4s" } });
    },
    async "a heartbeat above half of the present election timeout follows the election timeout"(operator) {
      await operator.begin();
      const slow = { settings: { heartbeatInterval: "800ms", electionTimeout: "8s" } };
      expect(await operator.fails(slow)).toContain("the election timeout first");
      await operator.succeeds({ settings: { heartbeatInterval: undefined } });
      await operator.succeeds(slow);
    },
  },
  etcdHighNumberOfLeaderChanges: {
    async "a longer election timeout is set"(operator) {
      await operator.begin();
      await operator.succeeds({ settings: { electionTimeout: "5s" } });
    },
  },
  etcdExcessiveDatabaseGrowth: {
    async "space is freed, and the history is compacted from then on"(operator) {
      await nearlyFull(operator);
      await operator.succeeds({ maintenance: { defragment: "1" } });
      await operator.succeeds({ settings: { autoCompaction: { mode: "periodic", retention: "1h" } } });
    },
  },
};
