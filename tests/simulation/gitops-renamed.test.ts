import "./world/quick";
import { GitOpsStory } from "./world/gitops";
import { refusal } from "./world/gitops-loss";

const ONE = { replicas: 1 };
const QUOTA = { ...ONE, settings: { quota: "1Gi" } };
const RENAMED = /^ETCD_NOT_APPLIED: your pipeline has applied StatefulSet data\/db as prod-db, .*`namePrefix`/;

/** The world has room for one workload, so the renamed one is only listed. */
function withCopy({ world }, more = {}) {
  const { object } = world.workload;
  const copy = { ...object, metadata: { ...object.metadata, name: "prod-db" } };
  return ({ kube, ...ports }) => {
    const list = (...args) => (args[1] === "StatefulSet" ? Promise.resolve([copy]) : kube.list(...args));
    const get = (...args) => (args[3].startsWith("prod-") ? Promise.resolve(undefined) : kube.get(...args));
    return { ...ports, kube: { ...kube, list, get, ...more } };
  };
}

test("a workload that exists only under another name is not blamed on the context", async () => {
  const story = await GitOpsStory.running(ONE);
  const account = withCopy(story, { workload: async () => undefined });
  expect(await refusal(story.update(ONE, { account }))).toMatch(RENAMED);
});

test("an update does not wait for a stage that arrives under other names, and continues without the prefix", async () => {
  const story = await GitOpsStory.running(ONE, { pipeline: "argo" });
  story.reviewMs = 86_400_000;
  expect(await refusal(story.update(QUOTA, { account: withCopy(story), timeoutMs: 120_000 }))).toMatch(RENAMED);
  story.reviewMs = 3000;
  await story.finish(QUOTA);
});
