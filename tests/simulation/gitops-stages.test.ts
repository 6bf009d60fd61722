import "./world/quick";
import { objectKey } from "../../manifests";
import { GitOpsStory } from "./world/gitops";

/** Calls `look` with what the construct renders at each stage. */
function atEachStage(story, look) {
  story.rejects = () => {
    look(story.rendered());
    return false;
  };
}

test("an application gets each name with the stage that creates its object, and the endpoints at the end", async () => {
  const story = await GitOpsStory.running();
  const seen = [];
  atEachStage(story, ({ objects, outputs }) => {
    const keys = objects.map(objectKey);
    expect(outputs.trustBundleName !== undefined).toBe(keys.includes("ConfigMap db-trust-bundle"));
    expect(outputs.clientSecretNames.orders !== undefined).toBe(keys.includes("Certificate db-client-orders-cert"));
    seen.push(outputs.endpoints[0].split(":")[0]);
  });
  await story.finish({ tls: { issuer: {}, clients: [{ name: "orders" }] } });
  expect(seen.indexOf("https")).toBe(seen.length - 1);
});

test("a Job mounts a new PVC for snapshots from the stage that adds it until the update ends", async () => {
  const story = await GitOpsStory.running();
  const seen = [];
  atEachStage(story, ({ objects }) => seen.push(objects.map(objectKey).filter((key) => /^(Job|Pers)/.test(key))));
  await story.finish({ backup: { schedule: "@daily" } });
  expect(seen).toEqual([["PersistentVolumeClaim db-backups", "Job db-bind"], ["PersistentVolumeClaim db-backups"]]);
});

test("a member is replaced without a write to the workload", async () => {
  const story = await GitOpsStory.running();
  const account = (ports) => {
    const apply = (object, options) =>
      object.kind === "StatefulSet" ? Promise.reject(new Error("not allowed")) : ports.kube.apply(object, options);
    return { ...ports, kube: { ...ports.kube, apply } };
  };
  const before = story.world.raft.members[1].id;
  await story.finish({ rollout: { replace: "db-1" } }, undefined, { account });
  expect(story.world.raft.members.map(({ id }) => id)).not.toContain(before);
});
