import { peerUrl } from "../../../../config";
import { exitCause } from "../../../../engine/adapters/exit-reason";
import { livePod } from "../../../../engine/adapters/kubernetes/pod";
import { Cluster } from "../../../../engine/cluster/cluster";
import { fixedByRestart, withAdvice } from "../../../../engine/data/lost-data";
import { Failure, type LivePod, type Ports } from "../../../../engine/ports";
import { runRollout } from "../../../../engine/update";
import { closedBootstrap, joiningBootstrap } from "../../../../manifests";
import { OWNER, plainSpec, Scenario } from "../../../simulation/world";
import { override } from "../../../simulation/world/override";

const onKubernetes = new Cluster({ kube: {} }, plainSpec());

test.each([
  "discovery failed: member a023d910eeb241cb has already been bootstrapped",
  "panic: tocommit(7823) is out of range [lastIndex(3)]. Was the raft log corrupted, truncated, or lost?",
])("the error of a member whose data is gone says what to do: %s", (trouble) => {
  expect(withAdvice(onKubernetes, { trouble, exit: exitCause(trouble) })).toMatch(
    /; its data is gone.*name it in etcd:rollout\.replace.*most members.*etcd:rollout\.recover/,
  );
});

test.each([
  [
    "panic: unmarshal should never fail (proto: cannot parse invalid wire-format data) [recovered]",
    /back to 3\.6 and update/,
  ],
  [
    "panic: detected disallowed v2 WAL for stage --v2-deprecation=write-only",
    /back to 3\.5, and see `etcdutl check v2store`/,
  ],
  [
    "illegal v2store content: detected disallowed custom content in v2store for stage",
    /etcd 3\.6 does not start with such data/,
  ],
  [
    "invalid downgrade; server version is lower than determined cluster version",
    /the cluster runs with a newer release/,
  ],
  ["discovery failed: incompatible with current running cluster", /run `etcdctl downgrade cancel`, then update/],
])("the error of a member with data of another release says what to do: %s", (trouble, advice) => {
  expect(withAdvice(onKubernetes, { trouble, exit: exitCause(trouble) })).toMatch(advice);
});

describe("a member that has ended because no peer let it in", () => {
  const spec = plainSpec(3);
  const terminated = { exitCode: 1, message: "discovery failed: cannot fetch cluster info from peer urls" };
  const backOff = { waiting: { reason: "CrashLoopBackOff" } };
  const members = [0, 1, 2].map((ordinal) => ({ id: `a${ordinal}`, peerUrls: [peerUrl(spec, ordinal, "https")] }));

  test.each([
    ["has lost its data if it had joined before", backOff, closedBootstrap(spec), true],
    ["has lost it also before its back-off", { terminated }, closedBootstrap(spec), true],
    ["has lost it also while another member joins", backOff, joiningBootstrap(spec, 1, members), true],
    ["has lost nothing if it runs now", { running: {} }, closedBootstrap(spec), false],
    ["has lost nothing if it is joining", backOff, joiningBootstrap(spec, 2, members), false],
    ["has lost nothing if it is not added yet", backOff, closedBootstrap(plainSpec(1)), false],
  ])("%s", async (_, state, bootstrap, isLost) => {
    const containerStatuses = [{ name: "etcd", ready: false, state, lastState: { terminated } }];
    const live = livePod({ metadata: { name: "db-2", uid: "u" }, status: { containerStatuses } });
    const kube = { pods: async () => [live], configMapData: async () => bootstrap };
    const [pod] = await new Cluster({ kube }, spec).pods();
    expect(withAdvice(onKubernetes, pod)).toContain("cannot fetch cluster info");
    expect(withAdvice(onKubernetes, pod).includes("rollout.replace")).toBe(isLost);
  });
});

test("other errors get no advice", () => {
  expect(withAdvice(onKubernetes, { trouble: "ImagePullBackOff: no such image" })).toBe(
    "ImagePullBackOff: no such image",
  );
});

describe("the member whose restart may make the cluster healthy is", () => {
  const URL = "http://db-1.db-pods.data.svc.cluster.local:2380";
  const gone = { name: "db-1", ordinal: 1, exit: "lost-data" };

  const fixed = (pod: object, members: object[] | Error, down = ["db-1"]) =>
    fixedByRestart(
      {
        spec: plainSpec(3),
        pods: async () => [pod],
        members: async () => (members instanceof Error ? Promise.reject(members) : members),
      } as unknown as Cluster,
      down.map((name) => ({ name })),
    );

  test.each<[string, string | undefined, () => Promise<string | undefined>]>([
    ["none if no member is down", undefined, () => fixed(gone, [], [])],
    ["none if two members are down", undefined, () => fixed(gone, [], ["db-1", "db-2"])],
    ["the member that is down", "db-1", () => fixed({ name: "db-1" }, [])],
    ["the member without a pod", "db-1", () => fixed({ name: "db-0" }, [])],
    ["a member with another error", "db-1", () => fixed({ ...gone, exit: "other" }, [])],
    ["not a member that has lost its data", undefined, () => fixed(gone, [{ name: "db-1", peerUrls: [URL] }])],
    [
      "not a member that has lost its data if no member answers",
      undefined,
      () => fixed(gone, new Failure("no-answer", "no quorum")),
    ],
    ["a member that has lost its data and was added again", "db-1", () => fixed(gone, [{ name: "", peerUrls: [URL] }])],
    [
      "not a member that has lost its data if another member was added",
      undefined,
      () => fixed(gone, [{ name: "", peerUrls: ["http://x:2380"] }]),
    ],
  ])("%s", async (_, expected, look) => expect(await look()).toBe(expected));
});

describe("a restarted member that does not become ready", () => {
  const at = (restart?: string) => plainSpec(3, { rollout: { stepTimeout: "5s", ...(restart && { restart }) } });

  /**
   * The error of a walk whose first restarted pod does not become ready. `answer`: the ID that the pod's member
   * reports.
   */
  async function failure(answer: (original: () => Promise<string>) => Promise<string>): Promise<string> {
    const scenario = await Scenario.settled(at());
    const known = new Set(scenario.world.pods.map(({ uid }) => uid));
    const unready = ({ uid }: LivePod) => !known.has(uid);
    const isNew = (pod: string) => scenario.world.pods.some(({ name, uid }) => name === pod && !known.has(uid));
    const without = ({ kube, etcd, ...others }: Ports): Ports => ({
      ...others,
      kube: override(kube, {
        pods: async (spec) => (await kube.pods(spec)).map((pod) => (unready(pod) ? { ...pod, ready: false } : pod)),
      }),
      etcd: override(etcd, {
        identity: async (address, deadlineMs) =>
          isNew(address.pod) ? answer(() => etcd.identity(address, deadlineMs)) : etcd.identity(address, deadlineMs),
      }),
    });
    return scenario.faults
      .run((ports) => runRollout(without(ports), { spec: at("now"), owner: OWNER }, at()))
      .then(
        () => "done",
        (error: Error) => error.message,
      );
  }

  test("and reports an unknown ID has lost its data", async () => {
    const message = await failure(async () => "feed");
    expect(message).toMatch(/^waited 5 s for db-[012] to be ready: its pod is not ready; it has started a new cluster/);
    expect(message).toContain("its data is gone");
  });

  test("and reports its own ID has another problem", async () => {
    expect(await failure((original) => original())).toMatch(
      /^waited 5 s for db-[012] to be ready: its pod is not ready\nNo other member restarts until db-[012] is back\./,
    );
  });

  test("and does not answer has another problem", async () => {
    const silent = async () => Promise.reject(new Failure("no-answer", "no connection"));
    expect(await failure(silent)).toMatch(
      /^waited 5 s for db-[012] to be ready: its pod is not ready\nNo other member restarts until db-[012] is back\./,
    );
  });
});
