import { assertKnown } from "../known-options";
import { SCENARIO_OPTIONS, Scenario, type ScenarioOptions } from "../scenario";
import { type Step, steps } from "./suite";

const OPENING_TIMEOUT_MS = 300_000;
const CLOSING_TIMEOUT_MS = 600_000;

export interface Case {
  step: Step;
  /** The scenario; throws outside of tests and hooks, because it does not exist yet. */
  current: () => Scenario;
}

/** Opens and prepares a scenario before the tests of the surrounding `describe`, and removes it after them. */
export function onScenario(options: ScenarioOptions, prepare?: (scenario: Scenario) => Promise<unknown>): Case {
  // Already here, so that collecting a file without a cluster finds the mistake.
  assertKnown("a scenario", options, SCENARIO_OPTIONS);
  let scenario: Scenario | undefined;
  beforeAll(async () => {
    scenario = await Scenario.open(options);
    await prepare?.(scenario);
  }, OPENING_TIMEOUT_MS);
  afterAll(() => scenario?.close(), CLOSING_TIMEOUT_MS);
  const current = () => {
    if (!scenario) throw new Error("the scenario is not open");
    return scenario;
  };
  return { step: steps(), current };
}
