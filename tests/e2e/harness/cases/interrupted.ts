import type { PlanStep } from "../../../../rollout/plan";
import { makeIssuer } from "../certificates/issuers";
import { OVER_TLS } from "../operations/change";
import type { Fault, FaultRun } from "../operations/fault";
import type { Update } from "../program/update";
import type { Scenario } from "../scenario";
import { describeCreation } from "./change";
import { describeFault } from "./fault";
import { onScenario } from "./on-scenario";
import { describeOnCluster } from "./suite";

/** More updates than any operation has steps: ends a test that makes no progress. */
const MOST_UPDATES = 40;

/** Every update repeats these steps until the operation is complete, so repeating them is no progress. */
const REPEATED: PlanStep["kind"][] = ["ask-issuer", "ask-chain", "version-ask", "await-serving"];

/** Operations that the tests interrupt. */
export const OPERATIONS = {
  add: { during: "adding TLS", from: "http", to: "https", edit: (each: Scenario) => each.addTls() },
  remove: { during: "removing TLS", from: "https", to: "http", edit: (each: Scenario) => each.removeTls() },
  issuer: {
    ...OVER_TLS,
    during: "changing the issuer",
    edit: ({ stack }: Scenario) => stack.set({ "etcd:tls.issuerRef.name": "other-ca" }),
  },
} satisfies Record<string, Pick<Fault, "during" | "from" | "to"> & { edit: (each: Scenario) => Promise<void> }>;

export type Operation = keyof typeof OPERATIONS;

interface Interruption {
  /** As printed in the summary of the run. */
  words: string;
  interrupt: (run: FaultRun, update: Update) => Promise<void>;
  /**
   * How many interruptions an operation takes at least. A process that notices late does a few more steps each time.
   */
  atLeast: number;
}

export const INTERRUPTIONS = {
  cli: { words: "the CLI is killed", interrupt: (run, update) => run.killCli(update), atLeast: 4 },
  provider: { words: "the provider is killed", interrupt: (run, update) => run.killProvider(update), atLeast: 8 },
} satisfies Record<string, Interruption>;

/** Prepares a scenario so that the operation can begin after its creation. */
export async function prepareFor(operation: Operation, scenario: Scenario): Promise<void> {
  if (operation === "issuer") await makeIssuer(scenario.kube, scenario.namespace, "other-ca");
  if (OPERATIONS[operation].from === "https") await scenario.addTls();
}

/**
 * Interrupts an operation after its first new step, resumes it, interrupts it after the next one, until it is complete.
 */
export function describeInterruptions(operation: Operation, how: keyof typeof INTERRUPTIONS): void {
  const wanted = OPERATIONS[operation];
  const interruption = INTERRUPTIONS[how];
  describeOnCluster(`faults: ${wanted.during}, ${interruption.words} after each step`, () => {
    const { step, current } = onScenario(
      { name: `interrupt-${operation}-${how.toLowerCase()}`, replicas: 3, issuerKind: "Issuer" },
      (scenario) => prepareFor(operation, scenario),
    );

    describeCreation(`created over ${wanted.from}`, step, current, wanted.from);

    describeFault(`Interrupted after each step: ${wanted.during}`, step, current, {
      ...wanted,
      fault: `${interruption.words} after the first new step of every update`,
      happens: async (run) => {
        const last = await interruptEachStep(run, interruption);
        process.stderr.write(`${interruption.words} after: ${last.join(" | ")}\n`);
        expect(last.length).toBeGreaterThanOrEqual(interruption.atLeast);
      },
      restarts: 6,
    });
  });
}

/** Returns the last step before each interruption. */
async function interruptEachStep(run: FaultRun, { interrupt }: Interruption): Promise<string[]> {
  const last: string[] = [];
  while (last.length < MOST_UPDATES) {
    const update = run.start();
    const step = await firstNewStep(update, last);
    if (step === undefined) {
      await update.succeed();
      return last;
    }
    last.push(step);
    await interrupt(run, update);
  }
  throw new Error(`the operation is not complete after ${MOST_UPDATES} updates: ${last.join(" | ")}`);
}

async function firstNewStep(update: Update, before: string[]): Promise<string | undefined> {
  for (let count = 1; ; count++) {
    const step = await update.stepsDone(count);
    if (step === undefined || !REPEATED.includes(step.kind) || !before.includes(step.line)) return step?.line;
  }
}
