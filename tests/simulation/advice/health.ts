import { MISTAKES, needMemory, retire } from "../world/mistakes";
import { ALL, type Edit, issuer, memory, type Operator, RESTART, type Stories } from "./operator";

const V36 = { version: "3.6.17" };
const MIGRATION = { migrate: { statefulSet: "old" }, tls: undefined, auth: undefined };

/** The members that are named restart on a template with which they cannot start, as after a drain. */
async function spreads(operator: Operator, mistake: Edit, names = ALL): Promise<void> {
  await operator.isKilled(mistake, 1);
  const { world, scenario } = operator;
  scenario.invariants.podsReplaced = true;
  for (const pod of world.pods.filter(({ name }) => names.includes(name))) world.deletePod(pod);
  operator.wait();
}

/** The members crash until their volumes have more than that. */
function fillVolumes(operator: Operator, names: string[]): void {
  const { world } = operator;
  for (const pod of world.pods.filter(({ name }) => names.includes(name))) {
    world.volumes.fill(pod.ordinal);
    world.crashContainer(pod);
  }
  world.disturbedAt = world.now();
  operator.wait();
}

/** An update adds members, of which the first cannot reach the others. */
async function cannotJoin(operator: Operator): Promise<void> {
  await operator.begin();
  operator.world.network.refusedJoins = Number.POSITIVE_INFINITY;
  await operator.fails({ replicas: 5 });
}

const JOINING = [
  { who: "a new member", name: "db-3", edit: { replicas: 5 } },
  { who: "a replaced member", name: "db-1", edit: { rollout: { replace: "db-1/2" } } },
];

/** A learner has got far enough to have data. */
function join({ world: { raft, volumes }, isSecure }: Operator, name: string): void {
  const member = raft.members.find((each) => each.name === name);
  volumes.write(member.ordinal, member.id);
  raft.begin(member, isSecure ? "https" : "http");
}

export const HEALTH: Stories = {
  ETCD_QUORUM_AT_RISK: {
    async "all members run out of memory, and the limit is raised"(operator) {
      await operator.begin(memory("1Gi"));
      needMemory(operator.world, ALL, "2Gi");
      await operator.fails({ maintenance: { defragment: "1" } });
      await operator.succeeds(memory("4Gi"));
    },
    async "all members run, but a setting keeps them apart, and it is removed"(operator) {
      await operator.begin({ extraArgs: { "snapshot-count": 7 } });
      retire(operator.world, "--snapshot-count=7", "blind", ["db-1", "db-2"]);
      expect(await operator.fails({ maintenance: { defragment: "1" } })).toContain("run without a leader");
      await operator.succeeds({ extraArgs: undefined });
    },
  },
  ETCD_NO_ANSWER: {
    async "members are added while all are out of memory, and the limit is raised instead"(operator) {
      await operator.begin(memory("1Gi"));
      needMemory(operator.world, ALL, "2Gi");
      await operator.fails({ replicas: 5 });
      await operator.succeeds({ replicas: 3, ...memory("4Gi") });
    },
    async "an upgrade is asked for while all are out of memory, and the limit is raised instead"(operator) {
      await operator.begin({ ...V36, ...memory("1Gi") });
      needMemory(operator.world, ALL, "2Gi");
      await operator.fails({ version: "3.7.3" });
      await operator.succeeds({ ...V36, ...memory("4Gi") });
    },
  },
  ETCD_MEMBER_NOT_READY: {
    async "an image cannot be pulled, and is corrected"(operator) {
      await operator.begin();
      await operator.fails(MISTAKES.image);
      await operator.succeeds({ image: "example.org/etcd:v3.7.3" });
    },
    async "no member can pull the image of an upgrade, and it is corrected"(operator) {
      await operator.begin(V36);
      await spreads(operator, { version: "3.7.3", ...MISTAKES.image });
      await operator.fails();
      await operator.succeeds({ image: undefined });
    },
    async "no member of the new release can read its log, and version is set back"(operator) {
      await operator.begin(V36);
      const { volumes } = operator.world;
      const isNew = (ordinal) =>
        JSON.stringify(operator.world.pods.find((pod) => pod.ordinal === ordinal).template).includes(":v3.7.3");
      volumes.troubleOf = (ordinal) =>
        isNew(ordinal) ? "CrashLoopBackOff: panic: unmarshal should never fail" : undefined;
      await spreads(operator, { version: "3.7.3" });
      expect(await operator.fails()).toContain("set etcd:version back");
      await operator.succeeds(V36);
    },
    async "no pod is schedulable, and the edit is reverted"(operator) {
      await operator.begin();
      await spreads(operator, MISTAKES.node);
      await operator.fails();
      await operator.succeeds({ pod: undefined });
    },
    ...Object.fromEntries(
      [["db-1"], ALL].map((names) => [
        `the volumes of ${names} are full, and storage.size is raised`,
        async (operator: Operator) => {
          await operator.begin();
          operator.afterRestarts(1, () => fillVolumes(operator, names));
          await operator.fails(RESTART, names === ALL ? "ETCD_MEMBER_NOT_READY" : "ETCD_QUORUM_AT_RISK");
          await operator.succeeds({ storage: { size: "50Gi" } });
        },
      ]),
    ),
    async "all volumes are full, and storage.size is the only change"(operator) {
      await operator.begin();
      fillVolumes(operator, ALL);
      expect(await operator.fails()).toContain("raise etcd:storage.size");
      await operator.succeeds({ storage: { size: "50Gi" } });
    },
    async "all volumes are full, and storage.size is raised with a defragmentation"(operator) {
      await operator.begin();
      fillVolumes(operator, ALL);
      await operator.fails();
      await operator.succeeds({ storage: { size: "50Gi" }, maintenance: { defragment: "1" } });
    },
    async "all volumes fill up during a change of the CA, and storage.size is raised"(operator) {
      await operator.begin(issuer("ca-a"));
      operator.afterRestarts(2, () => fillVolumes(operator, ALL));
      await operator.fails(issuer("ca-b"));
      await operator.succeeds({ storage: { size: "50Gi" } });
    },
    async "a Secret is deleted while TLS is removed, and tls is set as before"(operator) {
      await operator.begin({ tls: { issuerRef: undefined, ca: {} } });
      const { world } = operator;
      operator.afterRestarts(1, () => {
        world.certManager.loseSecret(operator.scenario.state.spec.tls.certificates[0].secretName);
        world.onLostLeaf();
      });
      await operator.fails({ tls: undefined });
      await operator.succeeds({ tls: { ca: {} } });
      await operator.succeeds({ tls: undefined });
    },
  },
  ETCD_RESTART_BLOCKED: {
    async "the node gets a taint during the update, and a toleration is added"(operator) {
      await operator.begin();
      operator.afterRestarts(1, () => operator.taintNode("databases"));
      await operator.fails(RESTART);
      await operator.succeeds({ pod: { tolerations: [{ key: "databases", operator: "Exists" }] } });
    },
  },
  ETCD_MEMBERSHIP_BLOCKED: {
    ...Object.fromEntries(
      JOINING.flatMap(({ who, name, edit }) =>
        ["before", "after"].map((when) => [
          `${who} runs out of memory ${when} it has joined, and the limit is raised`,
          async (operator: Operator) => {
            await operator.begin(memory("1Gi"));
            operator.world.kubelet.memoryNeeds.set(name, "2Gi");
            await operator.fails(edit);
            if (when === "after") join(operator, name);
            const { planned, recorded } = await operator.succeeds(memory("4Gi"));
            expect(recorded).toEqual(planned);
          },
        ]),
      ),
    ),
    async "a new member does not start, and replicas is set back"(operator) {
      await cannotJoin(operator);
      await operator.succeeds({ replicas: 3 });
    },
    async "a new member does not start, and is replaced"(operator) {
      await cannotJoin(operator);
      join(operator, "db-3");
      operator.world.volumes.harm(3, "damaged");
      operator.world.network.refusedJoins = 0;
      await operator.succeeds({ rollout: { replace: "db-3" } });
    },
    async "a new member does not start, the others run out of memory, and both keys are corrected"(operator) {
      await operator.begin(memory("1Gi"));
      operator.world.network.refusedJoins = Number.POSITIVE_INFINITY;
      await operator.fails({ replicas: 5 });
      needMemory(operator.world, ALL, "2Gi");
      await operator.succeeds({ replicas: 3, ...memory("4Gi") });
    },
    async "a new member does not start, the others run out of memory, and only the limit is raised"(operator) {
      await operator.begin(memory("1Gi"));
      operator.world.network.refusedJoins = Number.POSITIVE_INFINITY;
      await operator.fails({ replicas: 5 });
      needMemory(operator.world, ALL, "2Gi");
      operator.world.network.refusedJoins = 0;
      await operator.succeeds(memory("4Gi"));
    },
  },
  ETCD_PEER_SERVICE_UNREACHABLE: {
    async "the key is removed"(operator) {
      await operator.begin();
      operator.world.network.service = () => "dropped";
      await operator.fails({ service: { stablePeers: true } });
      await operator.succeeds({ service: undefined });
    },
  },
  ETCD_VERSION_MISMATCH: {
    async "the image has an older release than version, and is corrected"(operator) {
      await operator.begin(V36);
      operator.world.kubelet.releases.set("example.org/etcd:stable", "3.6.17");
      await operator.fails({ version: "3.7.3", image: "example.org/etcd:stable" });
      await operator.succeeds({ image: undefined });
    },
    async "the image has an older release than version, which is set back"(operator) {
      await operator.begin(V36);
      operator.world.kubelet.releases.set("example.org/etcd:stable", "3.6.17");
      await operator.fails({ version: "3.7.3", image: "example.org/etcd:stable" });
      await operator.succeeds(V36);
    },
    async "a downgrade follows half an upgrade, and goes one release at a time"(operator) {
      await operator.begin(V36);
      await operator.isKilled({ version: "3.7.3" }, 2);
      await operator.fails({ version: "3.5.36" });
      await operator.succeeds(V36);
      await operator.succeeds({ version: "3.5.36" });
    },
  },
  ETCD_MIGRATION_BLOCKED: {
    async "the key is removed too early, comes back, and the migration is completed"(operator) {
      await operator.begin(MIGRATION, { old: 3 });
      await operator.fails({ migrate: undefined });
      await operator.succeeds({ migrate: { statefulSet: "old", removeOld: true } });
    },
    async "another release is asked for too early, and follows the migration"(operator) {
      await operator.begin(MIGRATION, { old: 3 });
      await operator.fails(V36);
      await operator.succeeds({ version: undefined, migrate: { removeOld: true } });
      await operator.succeeds(V36);
    },
  },
  ETCD_AUTH_FAILED: {
    async "another Secret is named, in the middle of a rolling restart"(operator) {
      await operator.begin({ auth: { secretName: "root", enabled: true } });
      await operator.isKilled(RESTART, 2);
      operator.putUser("root", "root", "wrong");
      operator.putUser("other", "root", "secret");
      await operator.fails();
      await operator.succeeds({ auth: { secretName: "other" } });
    },
    async "auth was removed together with TLS, and comes back"(operator) {
      await operator.begin({ ...issuer("ca-a"), auth: { secretName: "root", enabled: true } });
      await operator.fails({ auth: undefined, tls: undefined });
      await operator.succeeds({ auth: { secretName: "root" } });
    },
  },
};
