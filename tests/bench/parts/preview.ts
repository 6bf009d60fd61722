import { type Lab, repeat } from "../lab";
import { previewRow } from "../report/goals";
import { USERS_ROUND_TRIP_MS } from "../settings";

export async function preview(lab: Lab, roundTripsMs: number[] = [0, USERS_ROUND_TRIP_MS]): Promise<void> {
  const floor = await lab.floor();
  const ours = await lab.cluster();
  for (const roundTripMs of roundTripsMs) {
    const turns = await repeat(lab.settings.runs, async () => ({
      ours: await ours.preview(roundTripMs),
      floor: await floor.preview(roundTripMs),
    }));
    lab.record(previewRow(roundTripMs, turns));
  }
}
