import "./world/quick";
import { readLock } from "../../construct/lock-file";
import { objectKey } from "../../manifests";
import { GitOpsStory } from "./world/gitops";
import { refusal } from "./world/gitops-loss";

jest.setTimeout(120_000);

/** This pipeline ignores all annotations, as `kubectl apply --prune` does. */
const PRUNING = { pipeline: "argo" };
const CLAIM = "PersistentVolumeClaim db-backups";
const ON_VOLUME = { backup: { schedule: "@daily" } };
const OTHER_CHANGE = { settings: { quota: "1Gi" } };

const uidOf = (story) => story.kept.get(CLAIM)?.metadata.uid;
const isRendered = (story) => story.rendered().objects.map(objectKey).includes(CLAIM);

describe("the PVC for snapshots", () => {
  async function unused(config = {}) {
    const story = await GitOpsStory.running(ON_VOLUME, PRUNING);
    const uid = uidOf(story);
    await story.finish(config);
    expect([uidOf(story), story.lines]).toEqual([
      uid,
      expect.arrayContaining([expect.stringContaining(`keep ${CLAIM}`)]),
    ]);
    return story;
  }

  test.each([
    ["backup is removed", {}],
    ["snapshots move to a bucket", { backup: { schedule: "@daily", s3: { bucket: "etcd" } } }],
  ])("stays when %s, through later updates, and is used again", async (_, config) => {
    const story = await unused(config);
    const uid = uidOf(story);
    await story.finish({ ...config, ...OTHER_CHANGE });
    await story.finish(ON_VOLUME);
    expect(uidOf(story)).toBe(uid);
  });

  test("is not created again by any stage after the user has deleted it", async () => {
    const story = await unused();
    story.kept.delete(CLAIM);
    const rendered = [];
    story.rejects = () => void rendered.push(isRendered(story));
    await story.finish(OTHER_CHANGE);
    expect([new Set(rendered), uidOf(story)]).toEqual([new Set([false]), undefined]);
  });

  test("leaves the manifests although the pipeline has created an empty one", async () => {
    const story = await unused();
    story.kept.delete(CLAIM);
    story.sync(story.rendered().objects);
    await story.finish({});
    expect(isRendered(story)).toBe(false);
  });

  test("stays if it was created again for its old volume", async () => {
    const story = await unused();
    story.kept.get(CLAIM).metadata.uid = "another";
    expect([await story.update({}), isRendered(story)]).toEqual([false, true]);
  });

  test("stays if it is the second one that was used", async () => {
    const story = await unused();
    story.kept.delete(CLAIM);
    await story.finish(ON_VOLUME);
    const uid = uidOf(story);
    await story.finish({});
    expect([uid, uidOf(story)]).toEqual([expect.any(String), uid]);
  });

  test("stays if backup is removed together with the move to a lock file", async () => {
    const story = GitOpsStory.released(ON_VOLUME, PRUNING);
    const uid = uidOf(story);
    await story.update({}, { writesLock: true });
    await story.expectSettled({});
    expect([uid, uidOf(story)]).toEqual([expect.any(String), uid]);
  });
});

describe("the Namespace", () => {
  test.each([true, false])(
    "can neither leave nor enter the manifests (createNamespace: %s)",
    async (createNamespace) => {
      const story = await GitOpsStory.running({ createNamespace }, PRUNING);
      expect(await refusal(story.update({ createNamespace: !createNamespace }))).toMatch(
        new RegExp(`createNamespace = ${!createNamespace}: must stay .*Set it to ${createNamespace}`),
      );
      expect(story.applies).toEqual([]);
      await story.expectSettled({ createNamespace });
    },
  );

  test("does not leave them with the move to a lock file", async () => {
    const story = GitOpsStory.released({}, PRUNING);
    expect(await refusal(story.update({ createNamespace: false }, { writesLock: true }))).toContain("Set it to true");
    expect(readLock(story.lock)).toBeUndefined();
    await story.update({ createNamespace: true }, { writesLock: true });
    expect([...story.kept.keys()]).toContain("Namespace data");
  });
});

test("the CA does not leave the manifests with the move to a lock file", async () => {
  const story = GitOpsStory.released({ tls: { issuer: {} } }, PRUNING);
  const next = { tls: { issuer: { generation: 2 } } };
  expect(await refusal(story.update(next, { writesLock: true }))).toContain("was not rendered from this config");
  expect(story.applies).toEqual([]);
});

test("the CA does not leave the manifests while the config refers to its Issuer", async () => {
  const story = await GitOpsStory.running({}, PRUNING);
  await story.update({ tls: { issuer: {} } });
  const byName = { tls: { issuerRef: { name: "db-issuer-ca-1", kind: "Issuer" } } };
  expect(await refusal(story.update(byName))).toMatch(/tls\.issuerRef.*db-issuer-ca-1/);
  expect(story.applies).toEqual([]);
});
