import type { EtcdSpec } from "../../../config";
import type { Invariants } from "./invariants";
import type { World } from "./world";

interface Story {
  world: Pick<World, "now">;
  faults: { calls: number; killsAlone: boolean };
  invariants: Invariants;
  /** Set by a test that keeps an update from doing all its work, although the update succeeds. */
  leavesWork?: boolean;
}

/** Thousands of schedules begin with the same updates, which end at the same virtual time and after as many calls. */
const passed = new Set<string>();

/**
 * After an update that has succeeded, the next preview must be empty. `findWork` runs it while time stands still, so
 * the story continues as it would without this check. After faults other than kills the world may still be moving, and
 * `checkQuiet` looks when it has come to rest.
 */
export async function checkNextPreview(story: Story, spec: EtcdSpec, findWork: () => Promise<string[]>): Promise<void> {
  const { world, faults, invariants } = story;
  // Unit tests borrow the world to look at single steps.
  const isSimulation = expect.getState().testPath?.includes("/tests/simulation/");
  if (!isSimulation || story.leavesWork || !faults.killsAlone) return;
  const key = JSON.stringify([story.constructor.name, world.now(), faults.calls, spec]);
  if (passed.has(key)) return;
  const work = await findWork().catch(({ message }: Error) => [`it fails: ${message}`]);
  if (work.length === 0) passed.add(key);
  else invariants.fail(`after success the next preview is not empty: ${work.join("; ")}`);
}
