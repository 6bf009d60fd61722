import type { Scenario } from "../harness";

/** Creates the cluster for a fault. Other files test what must hold after a creation. */
export async function create(scenario: Scenario): Promise<void> {
  await scenario.stack.up({ skipPreview: true });
  // Keys that the fault replaces must not leak either.
  await scenario.secrets();
}
