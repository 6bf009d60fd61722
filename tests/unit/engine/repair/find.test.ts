import { Cluster } from "../../../../engine/cluster/cluster";
import { Journal } from "../../../../engine/cluster/journal";
import { observe } from "../../../../engine/cluster/observe";
import type { LivePod, Ports } from "../../../../engine/ports";
import { type Finding, findRepair, type Repair } from "../../../../engine/repair/find";
import { findBrokenTrust, repairTrust, setBundle } from "../../../../engine/tls";
import { previewTrust } from "../../../../engine/update";
import { withStopChecks } from "../../../../engine/update/checks/run";
import { Execution } from "../../../../engine/update/execution";
import { TRUST_REVISION } from "../../../../manifests";
import { OWNER, plainSpec, Scenario, tlsSpec } from "../../../simulation/world";
import { override } from "../../../simulation/world/override";
import { Authority } from "../../../simulation/world/pki";
import type { Pod } from "../../../simulation/world/pods";

const spec = tlsSpec(3);

/** A cluster whose CA was renewed with another key, and then its leaves, with no update in between. */
async function renewed(replicas = 3, { keep = true, leaves = ["server", "peer", "client"] } = {}): Promise<Scenario> {
  const scenario = await Scenario.settled(tlsSpec(replicas));
  const { certManager, raft } = scenario.world;
  certManager.rekey(certManager.issuers.get("Issuer/ca-a")!);
  if (keep) raft.keepConnections();
  for (const name of certManager.certificates.keys())
    if (leaves.some((leaf) => name.includes(leaf))) certManager.renew(name);
  scenario.world.timeline.advance(100_000);
  return scenario;
}

/**
 * The next leader decides the order of the other restarts, and a move of the leadership is a step. So the order is
 * ignored.
 */
const inAnyOrder = (steps: string[]) => steps.filter((step) => !step.includes("move leadership")).sort();
const repairOf = (steps: string[]) => steps.slice(0, steps.findLastIndex((step) => step.startsWith("repair:")) + 1);

function expectAsPlanned({ planned, recorded }: { planned: string[]; recorded: string[] }): void {
  expect(repairOf(recorded)).toEqual(repairOf(planned));
  expect(inAnyOrder(recorded)).toEqual(inAnyOrder(planned));
}

const restartsOf = (steps: string[]) => steps.filter((step) => step.startsWith("repair: restart"));

describe("members that do not trust their own renewed leaves are repaired", () => {
  test("as planned, if all members run with their open connections", async () => {
    const scenario = await renewed();
    const { raft } = scenario.world;
    expect(raft.hasQuorum()).toBe(true);
    const leader = raft.leader?.name;
    const { planned, recorded } = await scenario.once(spec);
    expectAsPlanned({ planned, recorded });
    const restarts = restartsOf(planned);
    expect(restarts).toHaveLength(3);
    expect(restarts[2]).toBe(`repair: restart ${leader}`);
    scenario.checkReached(spec);
    scenario.verify();
  });

  test.each<[string, number, boolean, (pods: Pod[]) => Pod[]]>([
    ["with one pod deleted", 3, true, (pods) => pods.slice(1, 2)],
    ["with all pods deleted", 3, true, (pods) => pods],
    ["without open connections", 3, false, () => []],
    ["with five members, two of them deleted", 5, true, (pods) => pods.slice(0, 2)],
    ["with one member", 1, true, () => []],
  ])("%s", async (_, replicas, keep, lost) => {
    const wanted = tlsSpec(replicas);
    const scenario = await renewed(replicas, { keep });
    const { world } = scenario;
    for (const pod of lost([...world.pods])) world.deletePod(pod);
    world.timeline.advance(60_000);
    const written = world.raft.committed;
    const { planned, recorded } = await scenario.once(wanted);
    expectAsPlanned({ planned, recorded });
    expect(restartsOf(planned)).toHaveLength(replicas);
    expect(world.raft.committed).toBeGreaterThan(written);
    scenario.checkReached(wanted);
    scenario.verify();
  });

  test("while writes go on, if only the client certificate was renewed", async () => {
    const scenario = await renewed(3, { leaves: ["client"] });
    const { planned, preview } = await scenario.once(spec);
    expect(restartsOf(planned)).toHaveLength(3);
    scenario.checkReached(spec);
    scenario.verify();
    expect(preview).toBeDefined();
  });

  test("in an update that removes TLS", async () => {
    const scenario = await renewed();
    const { planned, recorded } = await scenario.once(plainSpec(3));
    expectAsPlanned({ planned, recorded });
    expect(restartsOf(planned)).toHaveLength(3);
    scenario.checkReached(plainSpec(3));
    scenario.verify();
  });

  test("in an update that changes the issuer", async () => {
    const scenario = await renewed();
    const other = tlsSpec(3, { tls: { issuerRef: { name: "ca-b", kind: "Issuer" } } });
    await scenario.once(other);
    scenario.checkReached(other);
    scenario.verify();
  });
});

const PEER = "db-peer-cert";

describe("leaves must be reissued before a member restarts", () => {
  const find = (scenario: Scenario): Promise<Finding> =>
    scenario.faults.run(async (ports) => findRepair(await observe(new Cluster(ports, spec)), undefined));

  async function blocked(change: (scenario: Scenario) => void): Promise<string | undefined> {
    const scenario = await Scenario.settled(spec);
    expect(await find(scenario)).toBeUndefined();
    change(scenario);
    return (await find(scenario))?.blocked;
  }

  /** Writes another leaf into the peers' Secret, as somebody else could. */
  const hold = (from: Authority, ca: string) => (scenario: Scenario) => {
    const { secrets } = scenario.world.certManager;
    const names = { dnsNames: ["db"] };
    secrets.set(PEER, { ...secrets.get(PEER)!, ...from.issue("db", { names }), ca });
  };

  test("if a Secret is gone", async () => {
    const why = await blocked(({ world }) => void world.certManager.secrets.delete(PEER));
    expect(why).toBe("the peer certificate's Secret is gone");
  });

  test("if the CA of a leaf is not known", async () => {
    const why = await blocked(hold(Authority.root("stranger"), ""));
    expect(why).toBe("the CA of the peer certificate is not known");
  });

  test("if the CA of a leaf has expired", async () => {
    const old = Authority.root("old", { notAfter: new Date("2021-01-01") });
    const why = await blocked(hold(old, old.certificate));
    expect(why).toMatch(/^the peer certificate is refused: CN=old .* expired on Jan {2}1 00:00:00 2021 GMT/);
  });
});

test("members that serve are not repaired, although their trust bundle is not known", async () => {
  const scenario = await Scenario.settled(spec);
  const found = await scenario.faults.run(async (ports) => {
    const observation = await observe(new Cluster(ports, spec));
    const pods = observation.pods.map((pod) => ({
      ...pod,
      annotations: { ...pod.annotations, [TRUST_REVISION]: "gone" },
    }));
    return findRepair({ ...observation, pods }, undefined);
  });
  expect(found).toBeUndefined();
});

describe("a repair", () => {
  interface Course {
    replicas?: number;
    /** Changes the ports that the repair uses. */
    change?: (ports: Ports, scenario: Scenario) => Ports;
    repair?: Partial<Repair>;
    before?: (scenario: Scenario) => void;
    leaves?: string[];
  }

  /** The error of the repair, with the numbers of restarts and deleted pods. */
  async function ended({ change = (ports) => ports, repair: other, before = () => {}, leaves }: Course) {
    const scenario = await renewed(3, leaves && { leaves });
    const { evictions } = scenario.invariants;
    const earlier = evictions.length;
    let deleted = 0;
    const message = await scenario.faults
      .run(async (plain) => {
        const kube = override(plain.kube, {
          deletePod: (...args) => {
            deleted += 1;
            return plain.kube.deletePod(...args);
          },
        });
        const ports = withStopChecks(change({ ...plain, kube }, scenario));
        const found = await findRepair(await observe(new Cluster(plain, spec)), undefined);
        const repair = { ...found!.repair!, ...other };
        before(scenario);
        const update = new Execution(new Cluster(ports, spec), { spec, owner: OWNER }, spec, new Journal(ports, spec));
        await update.do(findBrokenTrust, { phase: "after certificates" });
        await update.do(setBundle, { pem: repair.bundle });
        return update.do(repairTrust, repair);
      })
      .then(
        () => "repaired",
        (error: Error) => error.message,
      );
    return { message, restarts: evictions.length - earlier, deleted };
  }

  const unmarked = (name: string) => ({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name, annotations: {} },
  });

  /** Changes the pods that Kubernetes returns after the first eviction. */
  const afterEviction = (change: (pod: LivePod) => LivePod[]) => (ports: Ports) => {
    let begun = false;
    return {
      ...ports,
      kube: override(ports.kube, {
        evict: async (...args) => {
          begun = true;
          return ports.kube.evict(...args);
        },
        pods: async (of) => (await ports.kube.pods(of)).flatMap((pod) => (begun ? change(pod) : [pod])),
      }),
    };
  };

  test("restarts every member", async () => {
    expect(await ended({})).toMatchObject({ message: "repaired", restarts: 3 });
  });

  test("does not start if a volume may have been recreated", async () => {
    const found = await ended({
      before: ({ world }) => void world.surroundings.set("PersistentVolumeClaim/data-db-1", unmarked("data-db-1")),
    });
    expect(found.message).toContain("PersistentVolumeClaim data/data-db-1 does not have the mark");
    expect(found.restarts).toBe(0);
  });

  test("is refused in preview if a volume may have been recreated", async () => {
    const scenario = await renewed();
    scenario.world.surroundings.set("PersistentVolumeClaim/data-db-1", unmarked("data-db-1"));
    const preview = scenario.faults.run((ports) => previewTrust(ports, { spec, owner: OWNER }));
    await expect(preview).rejects.toThrow(/because there is another problem: .* data\/data-db-1 does not have/);
  });

  test("restarts no further member if a volume is recreated during the repair", async () => {
    const { message, restarts } = await ended({
      change: (ports, { world }) => ({
        ...ports,
        kube: override(ports.kube, {
          evict: async (...args) => {
            for (const name of ["data-db-0", "data-db-1", "data-db-2"])
              world.surroundings.set(`PersistentVolumeClaim/${name}`, unmarked(name));
            return ports.kube.evict(...args);
          },
        }),
      }),
    });
    expect(message).toMatch(/^no further member is restarted: .* does not have the mark .*recreated$/);
    expect(restarts).toBe(1);
  });

  test("restarts no further member if a member returns with another ID, because its data is gone", async () => {
    const { message, restarts } = await ended({
      change: (ports) => {
        const ids = new Map<string, string>();
        const publicStatus: Ports["etcd"]["publicStatus"] = async (address, deadlineMs) => {
          const { uid } = (await ports.kube.pods(spec)).find(({ name }) => name === address.pod)!;
          const found = await ports.etcd.publicStatus(address, deadlineMs);
          const first = ids.get(address.pod) ?? uid;
          ids.set(address.pod, first);
          return first === uid ? found : { ...found, id: "f00" };
        };
        return { ...ports, etcd: override(ports.etcd, { publicStatus }) };
      },
    });
    expect(message).toMatch(/^db-\d came back as the member f00 instead of \S+: its data is gone\. No further member/);
    expect(restarts).toBe(1);
  });

  test("waits for a member that returned with another template", async () => {
    const { message, restarts } = await ended({ change: afterEviction((pod) => [{ ...pod, revision: "rev-other" }]) });
    expect(message).toMatch(/^waited 120 s for db-\d to run again: it came back on revision rev-other instead of rev-/);
    expect(restarts).toBe(1);
  });

  test("waits until every member has a pod", async () => {
    const { message } = await ended({ change: afterEviction((pod) => (pod.ordinal === 0 ? [] : [pod])) });
    expect(message).toMatch(/^waited 120 s for every member to have a pod: 2 have one$/);
  });

  describe("of members that trust each other", () => {
    const leaves = ["client"];

    test("waits for members that need no restart, and reports their errors", async () => {
      const ill = (trouble: Partial<LivePod>) => (ports: Ports) => ({
        ...ports,
        kube: override(ports.kube, {
          pods: async (of) =>
            (await ports.kube.pods(of)).map((pod) =>
              pod.name === "db-0" ? { ...pod, ready: false, ...trouble } : pod,
            ),
        }),
      });
      const repair = { members: ["db-1"], pauses: false };
      const why = async (trouble: Partial<LivePod>) => (await ended({ leaves, repair, change: ill(trouble) })).message;
      expect(await why({})).toMatch(/^waited 120 s for db-0, db-2 to be ready: db-0: is not ready$/);
      expect(await why({ trouble: "ImagePullBackOff" })).toMatch(/to be ready: db-0: ImagePullBackOff/);
    });

    test("waits for a PodDisruptionBudget, and does not delete the pod", async () => {
      const found = await ended({
        leaves,
        before: ({ world }) => {
          world.evictionsBlockedUntil = Number.POSITIVE_INFINITY;
        },
      });
      expect(found.message).toMatch(
        /^waited 120 s for the eviction of db-\d: a PodDisruptionBudget allows no disruption/,
      );
      expect(found).toMatchObject({ restarts: 0, deleted: 0 });
    });
  });

  test("of members that refuse each other deletes pods in spite of a PodDisruptionBudget: there is no quorum to protect", async () => {
    const found = await ended({
      before: ({ world }) => {
        world.evictionsBlockedUntil = Number.POSITIVE_INFINITY;
      },
    });
    expect(found).toMatchObject({ message: "repaired", restarts: 3, deleted: 3 });
  });
});
