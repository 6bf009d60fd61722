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
    steps.push(step);
    state = after(state, step);
  }
  return { steps, state };
}
