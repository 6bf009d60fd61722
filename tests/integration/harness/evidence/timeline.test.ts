import {
  containerRestarts,
  deletedUnderPods,
  outages,
  type PodEvent,
  type PodState,
  passes,
  restarts,
  restartsBeforeRemoval,
} from "../../../e2e/harness/evidence/timeline";

const MEMBERS = ["etcd-0", "etcd-1", "etcd-2"];

/** Events of a watch, one second apart. */
class Story {
  readonly events: PodEvent[] = [];

  constructor() {
    for (const name of MEMBERS) this.tell(name, { uid: `${name} old`, ready: true }, { initial: true });
  }

  tell(name: string, state: Partial<PodState>, event: Partial<PodEvent> = {}): this {
    const at = (this.events.length + 1) * 1000;
    const plain = { ready: false, terminating: false, revision: "r1", containerRestarts: 0, secrets: [] };
    const pod = { name, uid: `${name} old`, ...plain, ...state };
    this.events.push({ at, version: at, initial: false, gone: false, pod, ...event });
    return this;
  }

  /** Replaces a member's pod. */
  restart(name: string, revision: string, old = `${name} old`): this {
    return this.tell(name, { uid: old, ready: true, terminating: true })
      .tell(name, { uid: old, terminating: true }, { gone: true })
      .tell(name, { uid: `${name} ${revision}`, revision })
      .tell(name, { uid: `${name} ${revision}`, revision, ready: true });
  }
}

describe("outages", () => {
  test("members that restart one after the other are no outage", () => {
    const { events } = new Story().restart("etcd-2", "r2").restart("etcd-1", "r2").restart("etcd-0", "r2");
    expect(outages(events, MEMBERS)).toEqual([]);
  });

  test("a second member that is deleted before the first is ready again is an outage", () => {
    const { events } = new Story()
      .tell("etcd-2", { terminating: true, ready: true })
      .tell("etcd-2", { terminating: true }, { gone: true })
      .tell("etcd-1", { terminating: true, ready: true });
    expect(outages(events, MEMBERS)).toEqual([{ at: 6000, down: ["etcd-1", "etcd-2"] }]);
  });

  test("a member that becomes unready while another has no pod is an outage", () => {
    const { events } = new Story()
      .tell("etcd-0", {}, { gone: true })
      .tell("etcd-1", { uid: "etcd-1 old", ready: false });
    expect(outages(events, MEMBERS)).toHaveLength(1);
  });

  test("members without a pod at the start of the watch count, too", () => {
    const { events } = new Story();
    expect(outages(events.slice(0, 1), MEMBERS)).toEqual([{ at: 1000, down: ["etcd-1", "etcd-2"] }]);
  });
});

describe("restarts and passes", () => {
  test("the first pod of a new member is no restart, and the next one is", () => {
    const { events } = new Story().tell("etcd-3", { uid: "first", ready: true });
    expect(restarts(events)).toEqual([]);
    const replaced = new Story().tell("etcd-3", { uid: "first", ready: true }).restart("etcd-3", "r2", "first");
    expect(restarts(replaced.events).map(({ member }) => member)).toEqual(["etcd-3"]);
  });

  const walk = new Story();
  for (const name of ["etcd-2", "etcd-0", "etcd-1"]) walk.restart(name, "r2");
  for (const name of ["etcd-2", "etcd-1", "etcd-0"]) walk.restart(name, "r3", `${name} r2`);

  test("are found in order, with their times", () => {
    const found = restarts(walk.events);
    expect(found.map((restart) => restart.member)).toEqual([
      "etcd-2",
      "etcd-0",
      "etcd-1",
      "etcd-2",
      "etcd-1",
      "etcd-0",
    ]);
    expect(found[0]).toEqual({ member: "etcd-2", downAt: 4000, readyAt: 7000, revision: "r2" });
  });

  test("are one pass per revision", () => {
    const found = passes(restarts(walk.events));
    expect(found.map(({ revision, restarts: all }) => [revision, all.length])).toEqual([
      ["r2", 3],
      ["r3", 3],
    ]);
  });

  test("do not include the initial pods, and have no end if the new pod never became ready", () => {
    const story = new Story();
    expect(restarts(story.events)).toEqual([]);
    story.tell("etcd-1", {}, { gone: true }).tell("etcd-1", { uid: "new" });
    expect(restarts(story.events)).toEqual([{ member: "etcd-1", downAt: 4000, revision: "r1" }]);
  });
});

describe("container restarts", () => {
  const restartedTwice = () => {
    const story = new Story();
    story.events[1]!.pod.containerRestarts = 2;
    return story;
  };
  const counts = ({ events }: Story) => containerRestarts(events).map(({ pod }) => [pod.uid, pod.containerRestarts]);

  test("those from before the watch do not count", () => {
    expect(counts(restartedTwice().tell("etcd-1", { terminating: true, containerRestarts: 2 }))).toEqual([]);
  });

  test("another one in the same pod counts", () => {
    expect(counts(restartedTwice().tell("etcd-1", { containerRestarts: 3 }))).toEqual([["etcd-1 old", 3]]);
  });

  test("the first one in the member's next pod counts", () => {
    const story = restartedTwice().tell("etcd-1", { uid: "etcd-1 r2", containerRestarts: 1 });
    expect(counts(story)).toEqual([["etcd-1 r2", 1]]);
  });
});

describe("Secrets deleted under pods", () => {
  const mounting = () => new Story().tell("etcd-0", { uid: "tls", ready: true, secrets: ["etcd-server-cert"] });
  const deletion = (version: number) => [{ at: version, version, name: "etcd-server-cert" }];

  test("are found while a pod that mounts them exists", () => {
    const { events } = mounting();
    expect(deletedUnderPods(deletion(5000), events)).toEqual(["etcd-server-cert was deleted while etcd-0 mounted it"]);
  });

  test("do not count after that pod is gone, or before it exists", () => {
    const { events } = mounting().tell("etcd-0", { uid: "tls", secrets: ["etcd-server-cert"] }, { gone: true });
    expect(deletedUnderPods(deletion(9000), events)).toEqual([]);
    expect(deletedUnderPods(deletion(3500), events)).toEqual([]);
  });
});

test("only the last pod of a member that has left is no restart, and only if it never was ready", () => {
  const story = new Story().restart("etcd-1", "r2");
  for (const uid of ["second", "third"]) story.tell("etcd-2", { uid }).tell("etcd-0", { uid });
  const counted = restartsBeforeRemoval(story.events, [{ name: "etcd-0" }]).map(({ member }) => member);
  expect(counted.sort()).toEqual(["etcd-0", "etcd-0", "etcd-1", "etcd-2"]);
});
