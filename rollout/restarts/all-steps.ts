/** Several times as many as any operation takes with the most members. */
const MOST_STEPS = 200;

/**
 * All steps from a state on, and the state after them. An update takes its steps from the same `next`, one at a time, so a
 * preview shows what it will do. `after`: the state after one step.
 */
export function allSteps<State, Step>(
  from: State,
  next: (state: State) => Step | undefined,
  after: (state: State, step: Step) => State,
): { steps: Step[]; state: State } {
  const steps: Step[] = [];
  let state = from;
  for (let step = next(state); step; step = next(state)) {
    if (steps.push(step) > MOST_STEPS) throw new Error(`the plan has no end: it repeats ${JSON.stringify(step)}`);
    state = after(state, step);
  }
  return { steps, state };
}
