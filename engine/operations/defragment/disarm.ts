import { codedProblem, keyName, memberNames, quotaOf } from "../../../config";
import { type Operation, type Planning, wantedCluster } from "../../action";
import { bytes } from "../../cluster";
import { NO_SPACE } from "../../members";
import { tolerate } from "../../ports";
import { raisesQuota } from "../../restarts";
import { Defragmentation } from "./defragmentation";
import { type MaintenancePlan, partOf } from "./plan";
import { readStorage } from "./storage";
import { planAttempt } from "./threshold";

/**
 * Disarms the NOSPACE alarm, which etcd never does by itself: once all members run with a larger quota, or else after an
 * `attempt`. That may fail, so it comes this late, where it holds up no renewal.
 */
export const disarm: Operation<{ attempt?: MaintenancePlan }> = {
  readOnly: "skip",

  async due(update) {
    // Restored data has no alarms.
    if (raisesQuota(update.request.spec, update.previous)) return (await update.look()).hasOtherData ? undefined : {};
    const attempt = await planAttempt(update);
    return attempt && { attempt };
  },

  async problems(planning, { attempt }) {
    if (attempt || planning.review.due.defragment !== undefined || !(await isRaised(planning))) return [];
    const { spec } = planning.request;
    const { cluster, pods } = (await planning.live()).observation;
    const full = (await readStorage(cluster, pods)).find(({ size }) => size >= quotaOf(spec));
    if (!full) return [];
    const rule = `does not clear the ${NO_SPACE} alarm, because the database of ${full.name} has ${bytes(full.size)}`;
    const fix = `Raise it further, or also set ${keyName("maintenance.defragment")} to a new value`;
    return [codedProblem("ETCD_DATABASE_FULL", "settings.quota", spec.settings?.quota, rule, fix)];
  },

  async plan(planning, { attempt }) {
    if (attempt) return partOf(planning, attempt);
    const voters = planning.request.spec.replicas;
    return (await isRaised(planning)) ? { steps: [{ during: "maintenance", kind: "disarm", voters }] } : {};
  },

  async run(running, { attempt }) {
    const state = await running.look();
    const cluster = wantedCluster(running.request, state);
    const spared = memberNames(cluster.spec);
    await new Defragmentation(cluster, attempt?.task ?? { spared, disarms: true }, running.journal).run();
  },
};

async function isRaised(planning: Planning): Promise<boolean> {
  const { cluster, pods } = (await planning.live()).observation;
  return (await cluster.alarms(pods).catch(tolerate("no-answer")))?.includes(NO_SPACE) ?? false;
}
