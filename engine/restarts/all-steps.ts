/** Several times the number of steps that any operation takes on the largest cluster. */
const MOST_STEPS = 200;

/**
 * Lists all steps from a given state, and the state they end in. An update takes its steps from the same `next`, one at
 * a time, so a preview shows what the update will do. `after` returns the state after one step.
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
