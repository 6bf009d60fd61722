import { type Lab, repeat } from "../lab";
import { dynamicFloorProgram } from "../programs";
import { previewRows } from "../report/goals";

export async function preview(lab: Lab): Promise<void> {
  const floor = await lab.floor();
  const dynamic = await lab.deploy(floor.scenario, dynamicFloorProgram(floor.scenario.namespace));
  const ours = await lab.cluster();
  for (const roundTripMs of [0, 100, 300]) {
    const turns = await repeat(lab.settings.runs, async () => ({
      ours: await ours.preview(roundTripMs),
      floor: await floor.preview(roundTripMs),
      dynamic: await dynamic.preview(roundTripMs),
    }));
    for (const row of previewRows(roundTripMs, turns)) lab.record(row);
  }
}
