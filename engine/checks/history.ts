import { type CodedProblem, chosenFlags, codedProblem, durationSeconds, type EtcdSpec } from "../../config";
import { type KubeCluster, type Observation, refuse } from "../cluster";
import { markedFlags, templateFlags } from "../data";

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
  if (!spec.defaulted?.includes("retention")) return [];
  const running = pods.map(({ flags }) => flags).filter((flags) => flags !== undefined);
  const last = (workload && templateFlags(workload)) ?? (previous && chosenFlags(previous));
  return problemsOf(running.length > 0 || !last ? running : [last], spec, "the members keep");
}

function problemsOf(all: Flags[], spec: EtcdSpec, who: string): CodedProblem[] {
  const usual = spec.settings?.autoCompaction?.retention;
  if (usual === undefined) return [];
  const longer = all.find((flags) => keptSeconds(flags) > seconds(usual));
  if (!longer) return [];
  const [kept, value] = describe(longer);
  const rule = `is not set, and its default would delete all history older than ${usual}, but ${who} ${kept}`;
  const fix = `Set it to \`${usual}\` if no client reads or watches older revisions, or to ${value} to keep that`;
  return [codedProblem(null, "settings.autoCompaction.retention", undefined, rule, fix)];
}

/**
 * For the start of an update, before any object is written. It reads the pods only if the template keeps more history.
 * `isNew`: whether the state lacks the cluster, so that only its volumes may be left.
 */
export async function assertHistoryKept(cluster: KubeCluster, isNew: boolean): Promise<void> {
  const { spec } = cluster;
  if (!spec.defaulted?.includes("retention")) return;
  const workload = await cluster.workload();
  const left = isNew && !workload && (await markedFlags(cluster));
  if (left) refuse(problemsOf([left], spec, "the volumes of a previous cluster may have"));
  if (historyProblems({ workload, pods: [] }, spec, undefined).length === 0) return;
  refuse(historyProblems({ workload, pods: await cluster.pods() }, spec, undefined));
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
