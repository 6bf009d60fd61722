import { ledgerOf } from "../requests";
import type { Run } from "./request-judge";
import type { Config, Stack } from "./stack";

/** How far a restore or recovery has got. `era`: that of the data before. */
export const PHASES = {
  tried: ({ world }) => world.jobs.trial !== undefined,
  stopping: ({ world }) => world.replicas === 0,
  emptied: ({ world }) => world.volumes.object("data-db-0") === undefined,
  copied: ({ world }, era) => world.data.era > era,
  written: (stack) => ledgerOf(stack.world).restoring?.phase === "written",
  serving: ({ world }, era) => world.data.era > era && world.pods.some(({ ready }) => ready),
} satisfies Record<string, (stack: Stack, era: number) => boolean>;

export type Phase = keyof typeof PHASES;

/** Runs an update, and lets something happen at the first moment of a phase. */
export async function during(stack: Stack, changes: Partial<Config>, phase: Phase, happen: () => void): Promise<Run> {
  const { era } = stack.world.data;
  const { faults } = stack.scenario;
  faults.onCall = () => {
    if (!PHASES[phase](stack, era)) return;
    faults.onCall = undefined;
    happen();
  };
  const run = await stack.up(changes);
  if (faults.onCall !== undefined) throw new Error([`the phase ${phase} never came`, ...stack.story].join("\n"));
  return run;
}

/** Lets something happen after the next update's last look at the members, and before it stops them. */
export function beforeStop({ world, scenario: { faults } }: Stack, happen: () => void): void {
  faults.onCall = () => {
    if (world.replicas === 0 || ledgerOf(world).restoring?.phase !== "stopped") return;
    faults.onCall = undefined;
    happen();
  };
}

/** Runs an update, and kills it in a phase. */
export async function interrupt(stack: Stack, changes: Partial<Config>, phase: Phase): Promise<void> {
  await during(stack, changes, phase, () =>
    stack.scenario.faults.restart([{ kind: "kill-before", change: 0, call: 0 }]),
  );
  stack.wait();
}
