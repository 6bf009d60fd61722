import { describeProblem } from "../../config";
import { type Cluster, isOnKubernetes, type KubeCluster } from "../cluster";
import type { LivePod, LiveWorkload } from "../ports";
import { type Answer, admissionHindrances, dryRunPod } from "./admission";
import { budgetProblems, readBudgets, refusedEviction } from "./eviction";
import { memberPod, withOrdinal } from "./member-pod";
import { missingObjects } from "./missing-objects";
import { placementHindrances, type Replacement, readOwnNodes } from "./placement";
import type { Hindrances, PodFields, PodObject, PodTemplate, Stop } from "./pod";
import { readQuotas } from "./quotas";
import { memberReferences } from "./references";
import { withAdditionsOf } from "./requests";

/**
 * Asks Kubernetes whether it would let these members stop, and start again with `next`. A member that is down already has
 * nothing to lose, and its restart may be the cure.
 */
export async function findHindrances(
  cluster: KubeCluster,
  all: Stop[],
  next: PodTemplate,
  isPreview: boolean,
): Promise<Required<Hindrances>> {
  const { spec } = cluster;
  const stops = all.filter(({ pod }) => isServing(pod));
  const asks = (check: "admission" | "nodes"): boolean => !spec.rollout.skipChecks?.includes(check);
  if (stops.length === 0) return { problems: [], warnings: [] };
  const evicted = stops.find(({ isEvicted }) => isEvicted)?.pod.name;
  const coming = stops.map(({ pod }) => withOrdinal(spec, next, pod.ordinal));
  const [answers, quotas, ownNodes, budgets, refused, objects] = await Promise.all([
    asks("admission") ? Promise.all(coming.map((pod) => dryRunPod(cluster, pod))) : [],
    asks("admission") ? readQuotas(cluster) : undefined,
    asks("nodes") ? readOwnNodes(cluster, stops) : undefined,
    evicted ? readBudgets(cluster) : [],
    // An update needs no dry run: the eviction itself answers.
    evicted && isPreview ? refusedEviction(cluster, evicted) : [],
    Promise.all(stops.map(({ pod }) => cluster.get("v1", "Pod", pod.name))),
  ]);
  const replacements = stops.flatMap((stop, index): (Replacement & { answer: Answer | undefined })[] => {
    const present = objects[index] as PodObject | undefined;
    if (!present) return [];
    const [answer, pod] = [answers[index], coming[index]!];
    const fields = (answer?.pod?.spec as PodFields | undefined) ?? guessed(present.spec, pod.spec);
    const metadata = { ...present.metadata, labels: answer?.pod?.metadata.labels ?? pod.metadata?.labels };
    return [{ ...stop, answer, present, next: { ...present, metadata, spec: fields } }];
  });
  if (replacements.length === 0) return { problems: [], warnings: [] };
  // A policy may treat each ordinal differently. Mostly it does not, so one refusal is enough.
  const admissions = replacements.map(({ answer, present, next }) =>
    answer ? admissionHindrances(spec, { answer, quotas, present: present.spec, next: next.spec, isPreview }) : {},
  );
  // A budget may select a single member. Mostly it selects all, so one refusal is enough.
  const blocked = replacements.flatMap((each) =>
    each.isEvicted ? budgetProblems(cluster, budgets, each.present) : [],
  );
  const found: Hindrances[] = [
    admissions.find(({ problems }) => problems) ?? admissions.find(({ warnings }) => warnings) ?? {},
    asks("nodes") ? await placementHindrances(cluster, replacements, ownNodes) : {},
    { problems: [...blocked.slice(0, 1), ...refused] },
  ];
  return {
    problems: found.flatMap(({ problems = [] }) => problems),
    warnings: found.flatMap(({ warnings = [] }) => warnings),
  };
}

function isServing({ running, ready, terminating }: LivePod): boolean {
  return (running || ready) && !terminating;
}

/** The pod as admission would probably leave it. */
function guessed(present: PodFields, template: PodFields): PodFields {
  const { priority, overhead, tolerations = [] } = present;
  const inherited = present.priorityClassName === template.priorityClassName && { priority };
  const added = { ...inherited, overhead, tolerations: [...tolerations, ...(template.tolerations ?? [])] };
  return { ...withAdditionsOf(present, template), ...added } as PodFields;
}

/** Right before an eviction: why the member must keep running for now. `isEvicted`: whether budgets count. */
export async function whyNotStop(
  cluster: Cluster,
  pod: LivePod,
  workload: LiveWorkload,
  isEvicted = true,
): Promise<string | undefined> {
  if (!isOnKubernetes(cluster)) return undefined;
  const { template } = workload.object.spec as { template: PodTemplate };
  const stop = { pod, keepsVolume: true, isEvicted };
  // The dry run of the whole pod tells whether the others exist.
  const mounted = memberReferences(cluster.spec).filter(({ keys }) => keys);
  const [{ problems }, [missing]] = await Promise.all([
    findHindrances(cluster, [stop], memberPod(cluster.spec, template, workload), false),
    missingObjects(cluster, isServing(pod) ? mounted : []),
  ]);
  return problems[0] ? `${problems[0].rule}. ${problems[0].fix}` : missing && describeProblem(missing);
}
