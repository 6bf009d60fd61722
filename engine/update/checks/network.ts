import { assertAccepted, lossesOf } from "../lockout";
import { reachCauses } from "../narrowing/network";
import type { Start } from "./moments";

/** Pulumi writes these objects before it checks either half, so without a preview their refusal would come too late. */
export async function checkReach({ cluster, reach }: Start): Promise<void> {
  const { spec } = cluster;
  if (!reach) return;
  const before = { ...spec, service: reach.service, networkPolicy: reach.networkPolicy };
  const losses = await lossesOf(cluster, reachCauses(before, spec), []);
  await assertAccepted({ cluster, previous: before, request: { spec } }, losses);
}
