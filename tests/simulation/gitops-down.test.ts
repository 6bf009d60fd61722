import "./world/quick";
import { GitOpsStory } from "./world/gitops";
import { PRODUCTION, refusal, restoring, takeSnapshot, withSnapshot } from "./world/gitops-loss";

jest.setTimeout(120_000);

const PLAIN = { backup: PRODUCTION.backup };

/** The workload stays, and starts the members again on empty volumes. */
function loseVolumes({ world }) {
  world.founding.matters = true;
  for (const pod of world.pods) world.loseNode(pod);
  world.timeline.advance(120_000);
}

test("a snapshot is restored after all volumes were lost under the workload", async () => {
  const { story, snapshot } = await withSnapshot();
  loseVolumes(story);
  await story.finish(restoring(PRODUCTION, snapshot));
  expect(story.world.jobs.restored).toBe(snapshot);
});

test("a cluster without a lock file whose volumes were lost moves to one, and is then restored", async () => {
  const story = GitOpsStory.released(PLAIN);
  story.world.data.matters = true;
  const snapshot = takeSnapshot(story);
  loseVolumes(story);
  expect(await refusal(story.update(PLAIN, { writesLock: true }))).toMatch(
    /^ETCD_DATA_LOST.*backup\.restore\.snapshot/s,
  );
  await story.finish(restoring(PLAIN, snapshot));
  expect(story.world.jobs.restored).toBe(snapshot);
});
