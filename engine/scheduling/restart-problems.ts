import { type CheckName, describeProblem } from "../../config";
import type { Cluster, KubeCluster } from "../cluster";
import { type KubePorts, type LivePod, type LiveWorkload, type Ports, tolerate } from "../ports";
import { type Answer, admissionProblems, dryRunPod } from "./admission";
import { judgeSpace, startSpaceProblem } from "./disk-space";
import { budgetProblems, readBudgets, refusedEviction } from "./eviction";
import { memberPod, withOrdinal } from "./member-pod";
import { missingObjects } from "./missing-objects";
import { type Judged, judge, skips } from "./named-checks";
import { UNREAD } from "./nodes";
import { type Replacement, readOwnNodes, schedulingProblems } from "./placement";
import type { PodFields, PodObject, PodTemplate, RestartProblems, Stop } from "./pod";
import { readQuotas } from "./quotas";
import { memberReferences } from "./references";
import { withAdditionsOf } from "./requests";

/**
 * Checks whether Kubernetes would let these members stop and start again with `next`. Skips members that are already
 * down: they have nothing to lose, and a restart may fix them.
 */
export async function findRestartProblems(
  cluster: KubeCluster,
  all: Stop[],
  next: PodTemplate,
  isPreview: boolean,
): Promise<Judged & Pick<RestartProblems, "notes">> {
  const { spec } = cluster;
  const stops = all.filter(({ pod }) => isServing(pod));
  const ask = checkRunnerFor(cluster, isPreview);
  if (stops.length === 0) return { problems: [], warnings: [] };
  const evicted = stops.find(({ isEvicted }) => isEvicted)?.pod.name;
  const coming = stops.map(({ pod }) => withOrdinal(spec, next, pod.ordinal));
  const [answers = [], quotas, ownNodes, budgets = [], refused = [], objects] = await Promise.all([
    ask("admission", () => Promise.all(coming.map((pod) => dryRunPod(cluster, pod)))),
    ask("quota", () => readQuotas(cluster)),
    ask("nodes", () => readOwnNodes(cluster, stops)),
    evicted ? ask("eviction", () => readBudgets(cluster)) : [],
    // An update needs no dry run, because the real eviction gives the answer.
    evicted && isPreview ? ask("eviction", () => refusedEviction(cluster, evicted)) : [],
    Promise.all(stops.map(({ pod }) => cluster.get("v1", "Pod", pod.name))),
  ]);
  const replacements = stops.flatMap((stop, index): (Replacement & { answer: Answer | undefined })[] => {
    const present = objects[index] as PodObject | undefined;
    if (!present) return [];
    const [answer, pod] = [answers[index], coming[index]!];
    // A user who skips `admission` does not trust the pod that a dry run returns.
    const admitted = skips(spec, "admission") ? undefined : answer?.pod;
    const fields = (admitted?.spec as PodFields | undefined) ?? guessed(present.spec, pod.spec);
    const metadata = { ...present.metadata, labels: admitted?.metadata.labels ?? pod.metadata?.labels };
    return [{ ...stop, answer, present, next: { ...present, metadata, spec: fields } }];
  });
  if (replacements.length === 0) return { problems: [], warnings: [] };
  // A policy may treat each ordinal differently. It usually does not, so report only the first rejection.
  const admissions: RestartProblems[] = replacements.map(({ answer, present, next }) =>
    answer ? admissionProblems(spec, { answer, quotas, present: present.spec, next: next.spec, isPreview }) : {},
  );
  // A budget may select a single member. It usually selects all, so report only the first problem.
  const blocked = replacements.flatMap((each) =>
    each.isEvicted ? budgetProblems(cluster, budgets, each.present) : [],
  );
  const scheduling = (await ask("nodes", () => schedulingProblems(cluster, replacements, ownNodes))) ?? {};
  const found: RestartProblems[] = [
    admissions.find(({ problems }) => problems?.length) ?? admissions.find(({ warnings }) => warnings?.length) ?? {},
    judge(spec, "nodes", scheduling),
    judge(spec, "eviction", { problems: [...blocked.slice(0, 1), ...refused] }),
  ];
  return {
    problems: found.flatMap(({ problems = [] }) => problems),
    warnings: found.flatMap(({ warnings = [] }) => warnings),
    ...(scheduling.notes?.length && !skips(spec, "nodes") && { notes: scheduling.notes }),
  };
}

type CheckRunner = <T>(check: CheckName, read: () => Promise<T>) => Promise<T | undefined>;

/** A skipped check runs only to give a warning in a preview, so its errors are ignored. */
function checkRunnerFor({ spec }: KubeCluster, isPreview: boolean): CheckRunner {
  return async (check, read) => {
    if (!skips(spec, check)) return read();
    return isPreview ? read().catch(tolerate(...UNREAD)) : undefined;
  };
}

function isServing({ running, ready, terminating }: LivePod): boolean {
  return (running || ready) && !terminating;
}

/** The pod as admission would probably leave it. */
function guessed(current: PodFields, template: PodFields): PodFields {
  const { priority, tolerations = [] } = current;
  const overhead =
    template.runtimeClassName && template.runtimeClassName !== current.runtimeClassName ? undefined : current.overhead;
  const inherited = current.priorityClassName === template.priorityClassName && { priority };
  const added = { ...inherited, overhead, tolerations: [...tolerations, ...(template.tolerations ?? [])] };
  return { ...withAdditionsOf(current, template), ...added } as PodFields;
}

/** A member that is about to stop for a restart. */
export interface ComingStop<P extends Ports = Ports> {
  cluster: Cluster<P>;
  pod: LivePod;
  /** With the template on which the member will start. */
  workload: LiveWorkload;
  /** Whether disruption budgets count. */
  isEvicted: boolean;
}

export async function whyNoSpace({ cluster, pod }: ComingStop): Promise<string | undefined> {
  const lack = skips(cluster.spec, "diskSpace") ? undefined : await startSpaceProblem(cluster, pod);
  return lack && describeProblem(judgeSpace(cluster.spec, [lack]).problems[0]!);
}

export async function whyNoNextPod({
  cluster,
  pod,
  workload,
  isEvicted,
}: ComingStop<KubePorts>): Promise<string | undefined> {
  const { template } = workload.object.spec as { template: PodTemplate };
  const stop = { pod, keepsVolume: true, isEvicted };
  // The dry run of the whole pod covers the remaining references.
  const mounted = memberReferences(cluster.spec).filter(({ keys }) => keys);
  const [{ problems }, absent] = await Promise.all([
    findRestartProblems(cluster, [stop], memberPod(cluster.spec, template, workload), false),
    missingObjects(cluster, isServing(pod) && !skips(cluster.spec, "objects") ? mounted : []),
  ]);
  const [missing] = judge(cluster.spec, "objects", { problems: absent }).problems;
  return problems[0] ? `${problems[0].rule}. ${problems[0].fix}` : missing && describeProblem(missing);
}
