import { assertKnown } from "../../../e2e/harness/known-options";
import type { FaultRun, HostFault } from "./fault";
import { describeHostFaults } from "./suite";

/** More updates than any operation has kinds of steps: ends a test that makes no progress. */
const MOST_UPDATES = 20;

/** Interrupts an operation after each kind of step, and resumes it, until it is complete. */
export function describeInterruptions(operation: Pick<HostFault, "during" | "from" | "to">): void {
  assertKnown("an interrupted operation", operation, { during: true, from: true, to: true });
  const { during, from, to } = operation;
  describeHostFaults([
    {
      ...{ during, from, to },
      fault: "each update is killed after the first step of a kind that no update before it has done",
      happens: killAfterEachKind,
      restarts: [6, 6],
    },
  ]);
}

async function killAfterEachKind(run: FaultRun): Promise<void> {
  const done: string[] = [];
  while (done.length < MOST_UPDATES) {
    const update = run.start();
    const step = await update.step((each) => !done.includes(kindOf(each)));
    if (step === undefined) {
      await update.succeed();
      expect(done.length).toBeGreaterThan(5);
      return;
    }
    done.push(kindOf(step));
    await run.killAndForget(update);
  }
  throw new Error(`the operation is not complete after ${MOST_UPDATES} updates: ${done.join(" | ")}`);
}

/** The same step for another member is of the same kind. */
function kindOf(step: string): string {
  return step.replace(/\betcd-\d\b/g, "a member");
}
