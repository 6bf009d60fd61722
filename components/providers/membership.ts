import { type EtcdSpec, type LeafAlias, maintainsUsers } from "../../config";
import { membership as engine, hasWork, migration, Refusal, type RevocationRecord } from "../../engine/driver";
import { nearOutagesOutput } from "../state/near-outages";
import type { NearOutages } from "../state/outputs";
import { UNMARKED_MIGRATION } from "../upgrade/unrecorded";
import { configProtectsMigration, holder } from "./access";
import type { CommonInputs } from "./base";
import { assertStillOwner } from "./ownership";
import type { ProviderPorts } from "./ports";
import type { KubeMethods } from "./read-only";
import type { Session } from "./session";

interface MembershipInputs extends CommonInputs {
  spec: EtcdSpec;
  /** The stack that owns the cluster, from Identity. It reaches the state with the next verification. */
  owner?: string;
  /** When the last rollout ended. The cluster is verified after every rollout. */
  rolloutCompletedAt: string;
  /** Set by `check`: how the cluster has drifted from an unchanged spec. */
  drift?: string[];
  /** Identifies this instance of the resource during a migration. */
  instance?: string;
  /** The certificates whose files the program has copied with `client().files()`. */
  copied?: LeafAlias[];
  /** Set by `check`: when trust expires, as of this check. */
  horizon?: engine.FoundTrustExpiry | undefined;
  /** An output: when trust expires, as of the last update or refresh. */
  trustHoldsUntil?: string;
  /** An output: imminent outages that the last update found and did not prevent. */
  outages?: NearOutages;
  /** An output. It is kept here, because this resource stays in the state when a refresh finds no cluster. */
  revocations?: RevocationRecord | undefined;
}

/** Verifies the cluster through its client ports, and provides the component's outputs. */
export const membership: KubeMethods<MembershipInputs> = {
  id: ({ spec }) => `${spec.namespace}/${spec.name}`,

  check: (...call) => checkStatus(false, ...call),

  checkReadOnly: (...call) => checkStatus(true, ...call),

  inputsWithoutPlan: () => ({ drift: [] }),

  // Also update if the stored dates are stale or an outage was recorded, so that neither they nor the alert built from
  // them outlive a problem that has been fixed.
  diff: (olds, news) =>
    hasWork(olds, news) ||
    (news.drift ?? []).length > 0 ||
    olds.outages !== undefined ||
    engine.isStale(olds.trustHoldsUntil, news.horizon),

  isLast: ({ spec }) => !maintainsUsers(spec),

  async apply(ports, olds, { spec, copied, resourceUrn }, { whole, command }) {
    const log = command.logOf(resourceUrn);
    log?.progress(olds.spec ? "checking the members" : "starting the members");
    const {
      facts,
      dates,
      due,
      outages,
      revocations = olds.revocations,
    } = await engine.finish(ports, spec, {
      previous: olds.spec,
      hadSteps: Boolean(whole?.steps.length),
      copied,
      holder,
      onVerified: ({ members }) =>
        log?.done(`${olds.spec ? "check" : "start and check"} ${members.map(({ name }) => name).join(", ")}`),
    });
    log?.setDue(due);
    const outputs = {
      drift: [],
      ...facts,
      ...dates,
      revocations,
      outages: nearOutagesOutput(outages, ports.clock.machine()),
    };
    if (spec.migrate) return { ...outputs, instance: await migration.mark(ports, spec, "membership", olds.instance) };
    if (!olds.spec || olds.spec.migrate) await migration.deleteMarks(ports, spec);
    return outputs;
  },

  /**
   * Stops the destroy of a cluster that another stack has adopted, and takes the members out of an unfinished migration.
   * Pulumi deletes this resource before the workload, even if the state has no Migration resource.
   */
  async delete(ports, outputs) {
    const { spec, instance } = outputs;
    await assertStillOwner(ports, spec, outputs);
    if (!(await migration.isMigrating(ports, spec))) return;
    const marks = await migration.readMarks(ports, spec);
    if (marks?.membership !== undefined && marks.membership !== instance) return;
    if (!marks && configProtectsMigration()) throw new Refusal([UNMARKED_MIGRATION]);
    await migration.leave(ports, spec, holder);
  },

  /** A refresh updates the dates: cert-manager renews certificates between updates, and snapshots are taken. */
  read: async (ports, outputs) => ({ ...outputs, ...(await engine.dates(ports, outputs.spec)) }),
};

async function checkStatus(
  isReadOnly: boolean,
  ports: ProviderPorts,
  olds: Partial<MembershipInputs>,
  news: MembershipInputs,
  { renewals, onlyReconnects, command }: Session,
): Promise<object> {
  const isDue = !onlyReconnects && hasWork(olds, news);
  const facts = { previous: olds.spec, copied: news.copied, isPreview: news.dryRun === true, isReadOnly };
  const { predicted, drift, outages, horizon, due } = await engine.check(ports, news.spec, {
    ...facts,
    hasWork: isDue,
    renewals,
  });
  if (!news.dryRun && !isDue) command.logOf(news.resourceUrn)?.setDue(due);
  // When a resource changes, a preview uses its inputs as its outputs and treats all other outputs as unknown, so
  // everything that uses them would appear to change. Predicted outputs are hidden inputs, which saved plans lack.
  return { ...predicted, horizon, drift: [...drift, ...outages] };
}
