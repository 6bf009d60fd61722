import { foreignContent } from "../world/data/content";
import { BACKUP, lose, quota, restore, store } from "./data";
import { ALL, MIB, memory, type Operator, type Stories } from "./operator";

const wayBackIn = (advice) => /To return to it, set etcd:backup\.restore\.snapshot: (\S+)/.exec(advice)[1];

export const RESTORES: Stories = {
  ETCD_RESTORE_FAILED: {
    async "the snapshot is damaged, and another is named"(operator) {
      await operator.begin(BACKUP);
      store(operator, "good.db");
      store(operator, "bad.db", { damaged: true });
      lose(operator, 0, 1, 2);
      await operator.fails(restore("bad.db", true));
      await operator.succeeds(restore("good.db", true));
    },
    ...Object.fromEntries(
      Object.entries({ runs: [], "has lost all volumes": [0, 1, 2] }).map(([how, lost]) => [
        `a newer release wrote the snapshot of a cluster that ${how}, and version is set to it`,
        async (operator: Operator) => {
          await operator.begin({ ...BACKUP, version: "3.6.17" });
          store(operator, "newer.db", { storage: "3.7" });
          lose(operator, ...lost);
          await operator.fails(restore("newer.db", true));
          await operator.succeeds({ version: "3.7.3", ...restore("newer.db/2", true) });
        },
      ]),
    ),
    async "the snapshot does not fit the volumes, and storage.size is raised"(operator) {
      await operator.begin({ ...BACKUP, storage: { size: "1Gi" }, ...quota("512Mi") });
      store(operator, "large.db", { size: 1500 * MIB });
      lose(operator, 0, 1, 2);
      await operator.fails(restore("large.db", true));
      await operator.succeeds({ storage: { size: "8Gi" }, ...quota("4Gi"), ...restore("large.db/2", true) });
    },
    async "the snapshot does not fit the quota, which is raised"(operator) {
      await operator.begin({ ...BACKUP, ...quota("100Mi") });
      store(operator, "large.db", { size: 500 * MIB });
      await operator.fails(restore("large.db"));
      await operator.succeeds({ ...quota("1Gi"), ...restore("large.db/2") });
    },
    async "the data of members that are down cannot be saved, and discard is set"(operator) {
      await operator.begin(BACKUP);
      store(operator, "last.db");
      lose(operator, 0, 1);
      await operator.fails(restore("last.db"), "ETCD_REQUEST_DECLINED");
      await operator.succeeds(restore("last.db", true));
    },
  },
  ETCD_RESTORE_INCOMPLETE: {
    async "the first member is out of memory on the restored data, and the limit is raised"(operator) {
      await operator.begin({ ...BACKUP, ...memory("1Gi") });
      store(operator, "last.db");
      for (const name of ALL) operator.world.kubelet.memoryNeeds.set(name, "2Gi");
      await operator.fails(restore("last.db"));
      await operator.succeeds(memory("4Gi"));
      await operator.succeeds({ backup: { restore: undefined } });
    },
    async "the first member fits on no node after a recovery, and the edit is reverted"(operator) {
      await operator.begin();
      lose(operator, 0, 1);
      await operator.fails({ rollout: { recover: "db-2" }, pod: { labels: { fits: "nowhere" } } });
      await operator.succeeds({ pod: undefined });
      await operator.succeeds({ rollout: { recover: undefined } });
    },
    async "the operator goes back to the saved data"(operator) {
      await operator.begin(BACKUP);
      operator.world.snapshots.files.set("other.db", foreignContent());
      operator.world.kubelet.fatalFlags.add("--name=$(POD_NAME)");
      const advice = await operator.fails(restore("other.db"));
      const { world } = operator;
      const { onStep } = world;
      // If the member started earlier, clients would write to it.
      world.onStep = () => {
        onStep();
        if (world.pods.length === 0) world.kubelet.fatalFlags.clear();
      };
      await operator.succeeds(restore(wayBackIn(advice)));
    },
    async "the first member starts while the operator goes back, and the update is run again"(operator) {
      await operator.begin(BACKUP);
      operator.world.snapshots.files.set("other.db", foreignContent());
      operator.world.kubelet.fatalFlags.add("--name=$(POD_NAME)");
      const advice = await operator.fails(restore("other.db"));
      const { faults } = operator.scenario;
      faults.onCall = () => {
        if (operator.world.jobs.all.size > 0) operator.world.kubelet.fatalFlags.clear();
      };
      expect(await operator.fails(restore(wayBackIn(advice)))).toMatch(/clients have written.*Run the update again/);
      await operator.succeeds();
    },
  },
};
