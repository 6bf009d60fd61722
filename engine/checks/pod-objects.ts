import { type CodedProblem, describeProblem, pathName, terms } from "../../config";
import type { KubeCluster } from "../cluster";
import {
  jobReferences,
  memberReferences,
  missingObjects,
  type PodTemplate,
  type Reference,
  refuseOrWarn,
  skips,
} from "../scheduling";

export interface ObjectUse {
  /** Whether the update writes the members' template, or starts a member. */
  makesPods: boolean;
  restores: boolean;
  /** Whether the program is known not to create the missing objects. */
  createsNoObjects?: boolean | undefined;
}

/**
 * Throws `Refusal` if the update would create pods that reference a missing object, unless the program may still create
 * it. An object that was deleted while running members or the CronJob reference it must not block certificate renewal.
 */
export async function checkPodObjects(
  cluster: KubeCluster,
  { makesPods, restores, createsNoObjects }: ObjectUse,
): Promise<{ notes: string[]; warnings: string[] }> {
  const ofJobs = jobReferences(cluster.spec, restores);
  const scheduled = restores ? [] : await scheduledAlready(cluster, ofJobs);
  const added = ofJobs.filter((reference) => !scheduled.includes(reference));
  const [members, oldJobs, newJobs] = await Promise.all([
    missingObjects(cluster, memberReferences(cluster.spec)),
    missingObjects(cluster, scheduled),
    missingObjects(cluster, added),
  ]);
  const [needed, deleted] = makesPods ? [members, oldJobs] : [[], [...members, ...oldJobs]];
  const { spec } = cluster;
  if (skips(spec, "objects")) return { notes: [], warnings: refuseOrWarn(spec, "objects", [...needed, ...newJobs]) };
  if (createsNoObjects) refuseOrWarn(spec, "objects", [...needed, ...newJobs].map(withWaysOut));
  return {
    notes: [...needed.map(awaited(OF_MEMBERS)), ...newJobs.map(awaited(OF_JOBS))],
    warnings: deleted.map(describeProblem),
  };
}

const OF_MEMBERS = "the update will fail before it changes a member";
const OF_JOBS = "snapshots and restores will fail";

function awaited(otherwise: string): (problem: CodedProblem) => string {
  return ({ path, value, rule }) =>
    `${pathName(path)} = "${value}": ${rule}. Unless this program creates it, ${otherwise}`;
}

function withWaysOut(problem: CodedProblem): CodedProblem {
  return {
    ...problem,
    fix: [problem.fix, terms().dependsOn ?? []].flat().join(". "),
  };
}

/** The references that the live CronJob already has. */
async function scheduledAlready(cluster: KubeCluster, references: Reference[]): Promise<Reference[]> {
  const cronJob = references.length > 0 && (await cluster.get("batch/v1", "CronJob", cluster.spec.name));
  if (!cronJob) return [];
  const { jobTemplate } = cronJob.spec as { jobTemplate: { spec: { template: PodTemplate } } };
  const { serviceAccountName, priorityClassName } = jobTemplate.spec.template.spec;
  return references.filter(
    ({ kind, name }) => name === (kind === "ServiceAccount" ? serviceAccountName : priorityClassName),
  );
}
