import "./world/quick";
import { type Change, type Fault, killEverywhere, liveThrough, Tally } from "./world";
import { THINNING } from "./world/search";

const tally = new Tally("walk-killed");

afterAll(() => tally.write());

const AT_ONCE: Fault = { kind: "pods-replaced", change: 0, call: 0, choice: 0 };
const IN_TURN: Fault = { kind: "pods-replaced", change: 0, call: 0, choice: 41 };

const AFTERWARDS: [string, Fault[]][] = [
  ["nothing else", []],
  ["every pod replaced at once", [AT_ONCE]],
  ["every node drained in turn", [IN_TURN]],
];

/** Set by `make simulate`, which runs every case. Clusters of five members take most of the time. */
const isWhole = process.env.ROLLOUT_SCHEDULES !== undefined;
const CHANGES: [Change, number][] = [
  ["add", 1],
  ["add", 2],
  ["add", 3],
  ["add", 5],
  ["remove", 1],
  ["remove", 2],
  ["remove", 3],
  ["remove", 5],
  ["reissue", 3],
  ["rotate", 3],
  ["template", 3],
  ["own-ca: next generation", 3],
  ["issuer to own-ca", 3],
  ["etcd 3.5 to 3.6", 3],
  ["etcd 3.6 to 3.7", 3],
  ["etcd 3.7 to 3.6", 1],
  ["etcd 3.7 to 3.6", 3],
];

describe.each(isWhole ? AFTERWARDS : AFTERWARDS.slice(0, 1))("killed at every step, then %s", (_, after) => {
  describe.each(CHANGES.filter(([, replicas]) => isWhole || replicas < 5))("%s, %i members", (change, replicas) => {
    test.each([false, true])(
      "asked to go back: %s",
      async (revert) => {
        const schedule = { replicas, change, revert, budget: true, durations: [20] };
        const steps = await killEverywhere(
          (kill) => {
            const faults = [kill, ...after.map((fault) => ({ ...fault, change: kill.change }))];
            return liveThrough({ ...schedule, faults }, tally);
          },
          ["add", "remove"].includes(change) && replicas === 3 ? 1 : THINNING,
        );
        expect(steps).toBeGreaterThan(1);
      },
      600_000,
    );
  });
});
