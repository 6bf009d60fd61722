import { randomUUID } from "node:crypto";
import type { EtcdSpec } from "../../config";
import { claimCluster, demandOwnNamespace, ownerText } from "../../rollout";
import type { CommonInputs, Methods } from "./base";
import type { ProviderPorts } from "./ports";

interface IdentityInputs extends CommonInputs {
  /** Organization, project and stack: the owner's name for people. */
  stack: string;
  /** Where the cluster is. Absent on hosts: there the rollout itself checks the owner. */
  place?: Pick<EtcdSpec, "name" | "namespace" | "workload">;
  createNamespace?: boolean;
  /** The owner from which to take over the cluster. */
  adopt?: string;
  /** Found by `check`: whether this update takes the cluster over. */
  adopts?: boolean;
  /** The owner's ID, which exists only in this stack's state. */
  ownerId?: string;
  /** On hosts: the default of `rollCall`. False for stacks of earlier releases, whose user data must not change. */
  rollCall?: boolean;
}

/**
 * The owner of the cluster: an ID that is created with the stack's state, and that stays if stack, project or backend
 * are renamed. It is the first resource of a cluster, so that an update of another stack's cluster fails before it
 * changes anything.
 */
export const identity: Methods<IdentityInputs, ProviderPorts | undefined> = {
  id: ({ ownerId }) => ownerId!,

  async check(ports, olds, { place, stack, adopt, createNamespace, dryRun }) {
    // A preview must not invent an ID, because the update would invent another one.
    const ownerId = olds.ownerId ?? (dryRun ? undefined : randomUUID());
    const kept = ownerId === undefined ? {} : { ownerId };
    if (!place) return { ...kept, rollCall: olds.ownerId === undefined || olds.rollCall === true };
    if (!ports) return kept;
    if (createNamespace && olds.ownerId === undefined) await demandOwnNamespace(ports, place);
    const owner = ownerText(stack, ownerId ?? "new");
    const step = await claimCluster(ports, place, { owner, adopt });
    if (step !== undefined && dryRun) ports.report.plan([step]);
    return { ...kept, adopts: step !== undefined };
  },

  // New values must reach the outputs: a preview takes a missing one for unknown, and all that follows from it.
  diff: (olds, news) => olds.stack !== news.stack || olds.rollCall !== news.rollCall || news.adopts === true,
};
