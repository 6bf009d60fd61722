import { type CodedProblem, chosenFlags, codedProblem, durationSeconds, type EtcdSpec } from "../../config";
import { type KubeCluster, type Observation, refuse } from "../cluster";
import { templateFlags } from "../data";

type Flags = Record<string, string>;

/**
 * Refuses the default retention for members that keep more history, because compaction deletes it for good. The members
 * decide rather than the state, which may be lost or belong to somebody else.
 */
export function historyProblems(
  { pods, workload }: Pick<Observation, "pods" | "workload">,
  spec: EtcdSpec,
  previous: EtcdSpec | undefined,
): CodedProblem[] {
  const usual = spec.settings?.autoCompaction?.retention;
  if (usual === undefined || !spec.defaulted?.includes("retention")) return [];
  const running = pods.map(({ flags }) => flags).filter((flags) => flags !== undefined);
  const last = (workload && templateFlags(workload)) ?? (previous && chosenFlags(previous));
  const longer = (running.length > 0 || !last ? running : [last]).find((flags) => keptSeconds(flags) > seconds(usual));
  if (!longer) return [];
  const [kept, value] = describe(longer);
  const rule = `is not set, and its default would delete all history older than ${usual}, but the members keep ${kept}`;
  const fix = `Set it to \`${usual}\` if no client reads or watches older revisions, or to ${value} to keep that`;
  return [codedProblem(null, "settings.autoCompaction.retention", undefined, rule, fix)];
}

/** For the start of an update, before any object is written. It reads the pods only if the template keeps more history. */
export async function assertHistoryKept(cluster: KubeCluster): Promise<void> {
  const workload = await cluster.workload();
  if (historyProblems({ workload, pods: [] }, cluster.spec, undefined).length === 0) return;
  refuse(historyProblems({ workload, pods: await cluster.pods() }, cluster.spec, undefined));
}

function retentionOf(flags: Flags): string | undefined {
  const retention = flags["auto-compaction-retention"];
  return !retention || seconds(retention) === 0 ? undefined : retention;
}

function countsRevisions(flags: Flags): boolean {
  return flags["auto-compaction-mode"] === "revision";
}

/** A number of revisions may reach back any time. */
function keptSeconds(flags: Flags): number {
  const retention = retentionOf(flags);
  return retention === undefined || countsRevisions(flags) ? Number.POSITIVE_INFINITY : seconds(retention);
}

/** etcd reads a plain number as hours. */
function seconds(retention: string): number {
  return durationSeconds(/^\d+$/.test(retention) ? `${retention}h` : retention) ?? Number.POSITIVE_INFINITY;
}

/** What the members keep, and the value for that. */
function describe(flags: Flags): [kept: string, value: string] {
  const retention = retentionOf(flags);
  if (retention === undefined) return ["all of it", "`0`"];
  if (countsRevisions(flags)) return [`${retention} revisions`, `\`${retention}\` with \`mode: revision\``];
  return [/^\d+$/.test(retention) ? `${retention}h` : retention, `\`${retention}\``];
}
