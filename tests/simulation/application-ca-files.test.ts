import "./world/quick";
import { certificateOf } from "../../config";
import { certificatesOf } from "../../engine/x509";
import { EngineKilled } from "./world";
import { CA_A, CLIENT_CHANGES, type ClientSchedule, ClientStory } from "./world/client-story";
import type { Fault } from "./world/faults";
import { accepts } from "./world/leaves";
import { preview } from "./world/program";

const NEW_CA = "another issuer";
const OWN_CA = "next generation of tls.ca";
const PAUSE = { pauseCAChange: true };
const SECRET = "db-client-app0-cert";

const begin = (change: string, more: Partial<ClientSchedule> = {}): Promise<ClientStory> =>
  ClientStory.begin({ change, shapes: ["Deployment"], readsCaFile: true, ...more });

function casOf({ world, state }: ClientStory, alias: "client" | "client-app0" = "client-app0"): string {
  return world.certManager.secrets.get(certificateOf(state.spec!.tls, alias)!.secretName)!.ca;
}

/** Pods that start now can connect, too. */
function replacePods(story: ClientStory): void {
  const { clients, timeline } = story.world;
  for (const { application, pod } of clients.pods) application.evict(pod);
  timeline.advance(60_000);
  story.verify();
}

const REPLACING = Object.keys(CLIENT_CHANGES).filter((change) => !CLIENT_CHANGES[change]!.keepsCa);

describe("an application that takes ca.crt from the Secret of its certificate", () => {
  test.each(REPLACING.filter((change) => !CLIENT_CHANGES[change]!.needsPause))(
    "is restarted once by %s, and then has the new CA alone",
    async (change) => {
      const story = await begin(change);
      const { preview } = await story.step(story.spec("to"));
      expect(preview.cost?.cutsOff.workloads).toEqual([]);
      expect(story.restarts).toEqual({ members: 6, applications: [1] });
      expect(certificatesOf(casOf(story))).toHaveLength(1);
      replacePods(story);
    },
  );

  test.each(REPLACING)("works during and after the pause of %s", async (change) => {
    const story = await begin(change);
    const paused = story.spec("to", PAUSE);
    await story.step(paused);
    story.moveClients(paused);
    replacePods(story);
    const { raft } = story.world;
    expect(accepts(casOf(story, "client"), raft.members[0]!.process!.serverLeaf(), story.world.now())).toBe(true);
    await story.step(story.spec("to"));
    expect(certificatesOf(casOf(story, "client"))).toHaveLength(1);
    replacePods(story);
  });

  test("gets the old CA back, and restarts, after a renewal during the pause", async () => {
    const story = await begin(NEW_CA);
    const { certManager, clients, timeline } = story.world;
    await story.step(story.spec("to", PAUSE));
    certManager.renew(SECRET);
    timeline.advance(10_000);
    for (const { application, pod } of clients.pods) application.evict(pod);
    timeline.advance(60_000);
    // No update can prevent this, and the preview of the pause has said so.
    expect(story.invariants.broken.join()).toContain("refuses the certificate of db-");
    const { planned, recorded, warnings } = await story.once(story.spec("to", PAUSE));
    expect(warnings.join()).toContain("A renewal by cert-manager removes the old CA");
    expect(planned).toContain("add the CA that members serve to ca.crt in the Secrets of clients");
    expect(recorded).toEqual(planned);
    expect(clients.pods.map(({ pod }) => certificatesOf(pod.process!.bundle).length)).toEqual([2, 2]);
  });

  describe.each([NEW_CA, OWN_CA])("after a kill during %s", (change) => {
    const MOMENTS: [string, Fault][] = [
      ["before its restart", { kind: "kill-before", at: "apply Deployment" }],
      ["during its restart", { kind: "kill-after", at: "apply Deployment" }],
      ["after the release", { kind: "kill-after", after: "restart the application", at: "apply Secret" }],
    ];

    test.each(
      MOMENTS.flatMap(([name, fault]) => (["to", "from"] as const).map((side) => [name, side, fault] as const)),
    )("%s goes %s", async (_, side, fault) => {
      const story = await begin(change, { replicas: 1 });
      story.disturb([fault]);
      await expect(story.once(story.spec("to"))).rejects.toBeInstanceOf(EngineKilled);
      replacePods(story);
      await story.until(story.spec(side));
      await story.checkQuiet(story.spec(side), 1);
      expect(certificatesOf(casOf(story))).toHaveLength(1);
      replacePods(story);
    });
  });

  test("never finds the new CA alone in a Secret that the program writes", async () => {
    const story = await begin(OWN_CA, { replicas: 1 });
    story.disturb([{ kind: "kill-after", at: "apply Secret db-client-app0" }]);
    await expect(story.once(story.spec("to"))).rejects.toBeInstanceOf(EngineKilled);
    expect(certificatesOf(casOf(story))).toHaveLength(2);
    replacePods(story);
  });

  test("has both CAs after an update that has failed for another certificate", async () => {
    const story = await begin(NEW_CA, { replicas: 1 });
    const { certManager } = story.world;
    const apply = certManager.apply.bind(certManager);
    const unknown = { issuerRef: { kind: "Issuer", name: "none" } };
    jest.spyOn(certManager, "apply").mockImplementation((object) => {
      const isLost = object.metadata.name === "db-peer-cert";
      return apply(isLost ? { ...object, spec: { ...(object.spec as object), ...unknown } } : object);
    });
    await expect(story.once(story.spec("to"))).rejects.toThrow("db-peer-cert");
    expect(certificatesOf(casOf(story))).toHaveLength(2);
  });

  test("stays connected for over a year while the CA is renewed with its key", async () => {
    const story = await begin("a CA renewed with its key", { replicas: 1 });
    for (let days = 0; days < 400; days += 25) {
      await story.step(story.spec("from"));
      story.world.passTime(25);
    }
    story.verify();
  });
});

describe("a change that an application would not survive is refused", () => {
  const shown = (story: ClientStory, ...args: Parameters<ClientStory["spec"]>) =>
    story.faults.run((ports) => preview(ports, story.spec(...args), story.state));

  function mountAlso({ world }: ClientStory, volume: object): void {
    const [application] = world.clients.applications;
    const { template } = application!;
    application!.change({ ...template, spec: { volumes: [...template.spec.volumes!, volume] } });
    world.timeline.advance(120_000);
  }

  test("if it has a copy of the old CA, until that has the new one, too", async () => {
    const story = await begin(NEW_CA, { replicas: 1 });
    const copy = (pem: string): unknown =>
      story.world.configMaps.set("copy", {
        apiVersion: "v1",
        kind: "ConfigMap",
        metadata: { name: "copy" },
        data: { pem },
      });
    copy(casOf(story));
    mountAlso(story, { configMap: { name: "copy" } });
    await expect(shown(story, "to")).rejects.toThrow(/ConfigMap copy, which has the members' old CA/);
    await story.step(story.spec("to", PAUSE));
    await expect(shown(story, "to")).rejects.toThrow(/ConfigMap copy/);
    copy(story.state.dynamic.outputs("membership")!.caBundle);
    await story.step(story.spec("to"));
  });

  test("if it reads the Secret of the server, even with a pause", async () => {
    const story = await begin(NEW_CA, { replicas: 1 });
    mountAlso(story, { secret: { secretName: "db-server-cert" } });
    await expect(shown(story, "to", PAUSE)).rejects.toThrow(/Secret db-server-cert, which never has both CAs/);
  });

  test("if the server gets a CA that the client's issuer does not have", async () => {
    const story = await begin(NEW_CA, { replicas: 1 });
    const certificates = [{ alias: "server", issuerRef: { name: "ca-b", kind: "Issuer" } }];
    await expect(shown(story, "from", { ...CA_A, ...PAUSE, certificates })).rejects.toThrow(/has a different issuer/);
  });
});
