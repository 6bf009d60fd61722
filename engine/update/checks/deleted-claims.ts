import { codedProblem } from "../../../config";
import type { Planning } from "../../action";
import { refuse } from "../../cluster";
import { deletedClaim, keepsVolume } from "../../data";
import type { LivePod } from "../../ports";

/**
 * Returns warnings about PVCs that are being deleted and would disappear at the next eviction. Refuses a plan that
 * restarts their members, unless the plan repairs other members.
 */
export async function checkDeletedClaims(planning: Planning): Promise<string[]> {
  const {
    cluster: { spec },
    parts,
  } = planning;
  const steps = parts.some(({ mends }) => mends) ? [] : parts.flatMap((part) => part.steps ?? []);
  const found = (await withDeletedClaims(planning)).map(({ name }) => ({ name, ...deletedClaim(spec, name) }));
  const blocked = found.filter(({ name }) => steps.some(({ kind, member }) => kind === "restart" && member === name));
  refuse(blocked.map(({ rule, fix }) => codedProblem("ETCD_RESTART_BLOCKED", "name", spec.name, rule, fix)));
  return found.map(({ rule, fix }) => `${rule}. ${fix}`);
}

/** Excludes members that get a new volume in this plan. */
async function withDeletedClaims(planning: Planning): Promise<LivePod[]> {
  const { cluster, pods } = (await planning.live()).observation;
  const { newVolumes = [] } = await planning.look();
  const kept = await Promise.all(pods.map((pod) => keepsVolume(cluster, pod)));
  return pods.filter(({ ordinal }, index) => !kept[index] && !newVolumes.includes(ordinal));
}
