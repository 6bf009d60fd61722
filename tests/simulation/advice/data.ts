import { needMemory } from "../world/mistakes";
import { ALL, type Edit, issuer, MIB, memory, type Operator, RESTART, type Stories } from "./operator";

export const quota = (value: string): Edit => ({ settings: { quota: value } });
export const BACKUP = { backup: { schedule: "@daily" } };
export const restore = (snapshot: string, discard?: true): Edit => ({ backup: { restore: { snapshot, discard } } });

/** The databases reach a quota of 100 MiB: with present keys, or with history. */
export function raiseAlarm({ world: { databases } }: Operator, by: "keys" | "history"): void {
  if (by === "keys") databases.data = 100 * MIB;
  databases.write(by === "keys" ? 1 : 100);
  expect([...databases.alarms]).toEqual(["NOSPACE"]);
}

export function lose(operator: Operator, ...ordinals: number[]): void {
  const { world } = operator;
  for (const pod of world.pods.filter(({ ordinal }) => ordinals.includes(ordinal))) world.loseNode(pod);
  world.disturbedAt = world.now();
  operator.wait();
}

/** Stores a snapshot of the present data, with these differences. */
export function store({ world: { snapshots } }: Operator, name: string, differences = {}): void {
  snapshots.files.set(name, { ...snapshots.take(), ...differences });
}

export const DATA: Stories = {
  ETCD_DATABASE_FULL: {
    async "a quota below the data is raised to the printed value"(operator) {
      await operator.begin();
      operator.world.databases.write(100);
      const [, enough] = /Set it to (\w+)/.exec(await operator.fails(quota("32Mi")));
      await operator.succeeds(quota(enough));
    },
    async "the alarm stops a change, and a defragmentation comes with it"(operator) {
      await operator.begin(quota("100Mi"));
      raiseAlarm(operator, "history");
      await operator.fails(RESTART);
      await operator.succeeds({ maintenance: { defragment: "1" } });
    },
    async "the alarm is raised during a change of the CA, and a defragmentation is added"(operator) {
      await operator.begin({ ...issuer("ca-a"), ...quota("100Mi") });
      operator.afterRestarts(1, () => raiseAlarm(operator, "history"));
      await operator.fails(issuer("ca-b"), "ETCD_QUORUM_AT_RISK");
      await operator.fails();
      await operator.succeeds({ maintenance: { defragment: "1" } });
    },
    async "the alarm is raised, and so is the quota"(operator) {
      await operator.begin(quota("100Mi"));
      raiseAlarm(operator, "keys");
      await operator.fails(RESTART);
      const { planned, recorded } = await operator.succeeds(quota("1Gi"));
      expect([planned.at(-1), recorded]).toEqual(["maintenance: disarm the alarm NOSPACE", planned]);
    },
    async "a quota that is still too small restarts nobody, and is raised further"(operator) {
      await operator.begin(quota("50Mi"));
      raiseAlarm(operator, "keys");
      expect(await operator.fails(quota("80Mi"))).toContain("does not clear the NOSPACE alarm");
      expect(operator.scenario.invariants.evictions).toEqual([]);
      await operator.succeeds(quota("1Gi"));
    },
    async "the update that raises the quota is killed at its last restart"(operator) {
      await operator.begin(quota("100Mi"));
      raiseAlarm(operator, "keys");
      await operator.fails(RESTART);
      await operator.isKilled(quota("1Gi"), 3);
      await operator.succeeds();
    },
    async "a defragmentation frees too little, and the quota is raised"(operator) {
      await operator.begin(quota("100Mi"));
      raiseAlarm(operator, "keys");
      await operator.fails({ maintenance: { defragment: "1" } });
      await operator.succeeds(quota("1Gi"));
    },
    async "a defragmentation frees too little, and follows the deletion of keys"(operator) {
      await operator.begin(quota("100Mi"));
      raiseAlarm(operator, "keys");
      await operator.fails({ maintenance: { defragment: "1" } });
      operator.world.databases.data = MIB;
      await operator.succeeds({ maintenance: { defragment: "2" } });
    },
    async "the alarm is raised during a change of the CA, and so is the quota"(operator) {
      await operator.begin({ ...issuer("ca-a"), ...quota("100Mi") });
      operator.afterRestarts(1, () => raiseAlarm(operator, "keys"));
      await operator.fails(issuer("ca-b"), "ETCD_QUORUM_AT_RISK");
      await operator.fails();
      await operator.succeeds(quota("1Gi"));
    },
    async "the alarm is raised, all members run out of memory, and both limits are raised"(operator) {
      await operator.begin({ ...quota("100Mi"), ...memory("1Gi") });
      raiseAlarm(operator, "keys");
      await operator.fails(RESTART);
      needMemory(operator.world, ALL, "2Gi");
      await operator.succeeds({ ...quota("1Gi"), ...memory("4Gi") });
    },
    async "the alarm is raised, one member runs out of memory, and the limit is raised with a defragmentation"(
      operator,
    ) {
      await operator.begin({ ...quota("100Mi"), ...memory("1Gi") });
      raiseAlarm(operator, "history");
      await operator.fails(RESTART);
      needMemory(operator.world, ["db-1"], "2Gi");
      await operator.succeeds({ maintenance: { defragment: "1" }, ...memory("4Gi") });
    },
  },
  ETCD_DATA_LOST: {
    async "a member loses its volume during a rolling restart, and is replaced"(operator) {
      await operator.begin();
      await operator.isKilled(RESTART, 2);
      lose(operator, 1);
      await operator.fails();
      await operator.succeeds({ rollout: { replace: "db-1/2" } });
    },
    async "two members lose their volumes during a rolling restart, and the third is named"(operator) {
      await operator.begin();
      await operator.isKilled(RESTART, 2);
      lose(operator, 0, 1);
      await operator.fails({}, "ETCD_MEMBER_NOT_READY");
      await operator.succeeds({ rollout: { recover: "db-2" } });
    },
    async "two members lose their volumes, the third is out of memory, and is named with a higher limit"(operator) {
      await operator.begin(memory("1Gi"));
      lose(operator, 0, 1);
      needMemory(operator.world, ALL, "2Gi");
      await operator.fails(memory("4Gi"), "ETCD_MEMBER_NOT_READY");
      await operator.succeeds({ rollout: { recover: "db-2" } });
    },
    async "a member loses its volume, the others run out of memory, and the limit is raised first"(operator) {
      await operator.begin(memory("1Gi"));
      lose(operator, 1);
      await operator.fails(RESTART);
      needMemory(operator.world, ALL, "2Gi");
      await operator.fails(memory("4Gi"), "ETCD_MEMBER_NOT_READY");
      await operator.succeeds({ rollout: { replace: "db-1/2" } });
    },
    async "a member loses its volume while NOSPACE is raised, and is replaced with a larger quota"(operator) {
      await operator.begin(quota("100Mi"));
      raiseAlarm(operator, "keys");
      lose(operator, 1);
      await operator.fails(RESTART);
      await operator.succeeds({ ...quota("1Gi"), rollout: { replace: "db-1/2" } });
    },
    async "a member loses its volume while NOSPACE is raised, and both keys are set"(operator) {
      await operator.begin(quota("100Mi"));
      raiseAlarm(operator, "history");
      lose(operator, 1);
      await operator.fails(RESTART);
      await operator.succeeds({ maintenance: { defragment: "1" }, rollout: { replace: "db-1/2" } });
    },
    async "all volumes are lost, and a snapshot is restored with discard"(operator) {
      await operator.begin(BACKUP);
      store(operator, "last.db");
      lose(operator, 0, 1, 2);
      await operator.fails(RESTART);
      await operator.succeeds(restore("last.db", true));
    },
  },
  ETCD_OLD_VOLUMES_FOUND: {
    async "members would join on the volumes of former ones, and replicas is set back"(operator) {
      await operator.begin({ replicas: 5 });
      await operator.succeeds({ replicas: 3 });
      await operator.fails({ replicas: 5 });
      await operator.succeeds({ replicas: 3 });
    },
    async "the workload is gone, and replicas is set as the message says"(operator) {
      await operator.begin();
      operator.deleteWorkload();
      const [, replicas] = /Set etcd:replicas to (\d)/.exec(await operator.fails({ replicas: 5 }));
      await operator.succeeds({ replicas: Number(replicas) });
    },
    async "the workload is gone, and tls is set as before"(operator) {
      await operator.begin(issuer("ca-a"));
      operator.deleteWorkload();
      await operator.fails({ tls: undefined });
      await operator.succeeds(issuer("ca-a"));
    },
  },
  ETCD_VOLUME_UNAVAILABLE: {
    ...Object.fromEntries(
      Object.entries({ reverted: "10Gi", corrected: "20Gi" }).map(([how, size]) => [
        `the second volume does not grow, and storage.size is ${how}`,
        async (operator: Operator) => {
          await operator.begin({ storage: { size: "10Gi" } });
          operator.world.volumes.limits.set(1, "20Gi");
          await operator.fails({ storage: { size: "50Gi" } });
          await operator.succeeds({ storage: { size } });
        },
      ]),
    ),
    async "a StorageClass does not exist, and is corrected"(operator) {
      await operator.begin();
      await operator.fails({ storage: { class: "fats" } });
      await operator.succeeds({ storage: { class: "fast" } });
    },
    ...Object.fromEntries(
      ["standard", undefined].map((name) => [
        `a move fails at the second member, and storage.class is reverted to ${name}`,
        async (operator: Operator) => {
          await operator.begin({ storage: { class: name } });
          operator.afterRestarts(1, () => Object.assign(operator.world.jobs, { fail: true }));
          await operator.fails({ storage: { class: "fast" } });
          operator.world.jobs.fail = false;
          await operator.succeeds({ storage: { class: name } });
        },
      ]),
    ),
  },
  ETCD_SNAPSHOT_FAILED: {
    async "backup.before is turned off, as the message says"(operator) {
      await operator.begin({ version: "3.6.17", backup: { schedule: "@daily", before: true } });
      operator.world.jobs.fail = true;
      await operator.fails({ version: "3.7.3" });
      await operator.succeeds({ backup: { before: false } });
    },
  },
  ETCD_REQUEST_DECLINED: {
    async "a recovery has been used, and the suggested value is written"(operator) {
      await operator.begin();
      await operator.succeeds({ rollout: { recover: "db-2" } });
      lose(operator, 0, 1);
      const [, recover] = /Write (\S+) instead/.exec(await operator.fails());
      await operator.succeeds({ rollout: { recover } });
    },
    async "a healthy member is named while another is lost, and the suggested value is written"(operator) {
      await operator.begin();
      lose(operator, 1);
      const [, replace] = /name (\S+) instead/.exec(await operator.fails({ rollout: { replace: "db-0" } }));
      await operator.succeeds({ rollout: { replace } });
    },
    ...Object.fromEntries(
      Object.entries({ "is removed": undefined, stays: "db-0" }).map(([how, replace]) => [
        `members are out of memory, the limit is raised, and the declined key ${how}`,
        async (operator: Operator) => {
          await operator.begin(memory("1Gi"));
          needMemory(operator.world, ALL, "2Gi");
          await operator.fails({ rollout: { replace: "db-0" } });
          await operator.succeeds({ ...memory("4Gi"), rollout: { replace } });
        },
      ]),
    ),
  },
};
