import { type CodedProblem, codedProblem } from "../../config";
import {
  DATA_VOLUME,
  finalStage,
  type KubeObject,
  podDefaultsFor,
  renderBackup,
  renderWorkload,
  renderWriteJob,
  SLEEPS_SINCE,
} from "../../manifests";
import { type KubeCluster, refuse } from "../cluster";
import { claimName, may } from "../data";
import { expected, type Objection } from "../ports";
import { jobMeshWarnings, memberMeshWarnings } from "./mesh";
import { OPENSHIFT_ADVICE, openShiftProblems, openShiftWarnings } from "./openshift";
import { type PodResources, quotaSumProblems } from "./resource-quota";

/** The pods that are to come. */
export interface ComingPods {
  /** `again`: each takes the place of one that has ended. */
  members: "none" | "again" | "more";
  /** Whether a restore runs its Jobs. Those of `backup` always come. */
  restores: boolean;
  /** Whether the volume for snapshots is new. */
  backupVolume: boolean;
}

interface Template {
  metadata?: object;
  spec: { volumes?: object[]; containers: { name: string }[] };
}

/** The API server's answer to a dry run: the pod as it would be, or why not. Neither if the user may not ask. */
interface Answer {
  pod?: KubeObject;
  refusal?: Objection;
}

const QUOTAS: Objection["rule"][] = ["compute-quota", "other-quota"];

/**
 * The rules of ResourceQuota, LimitRange and Pod Security, which judge a pod the same whoever creates it. Other policies may
 * refuse only pods that no controller makes.
 */
const CERTAIN: Objection["rule"][] = [...QUOTAS, "minimum", "limits", "pod-security"];

/** Returns warnings. Throws `Refusal` if a member would not get its pod. */
export async function tryPods(cluster: KubeCluster, coming: ComingPods, release = SLEEPS_SINCE): Promise<string[]> {
  const template = coming.members === "none" ? undefined : memberTemplate(cluster, release);
  refuse(delayProblems(cluster, release));
  const ofJob = jobTemplate(cluster, coming.restores);
  const [member, job] = await Promise.all([dryRun(cluster, template), dryRun(cluster, ofJob)]);
  // The dry run counts its pod beside the one that it replaces.
  const refusal = coming.members === "again" && QUOTAS.includes(member.refusal?.rule) ? undefined : member.refusal;
  const pod = (member.pod ?? template)?.spec as PodResources | undefined;
  if (pod || coming.backupVolume) refuse(await quotaSumProblems(cluster, pod));
  refuse(refusal && CERTAIN.includes(refusal.rule) ? [memberProblem(cluster, refusal)] : []);
  refuse(await openShiftProblems(cluster, refusal));
  return [
    ...(template ? await openShiftWarnings(cluster, member.pod) : []),
    ...(refusal ? [`Kubernetes refuses a pod like those of the members, in a dry run: ${refusal.text}`] : []),
    ...(job.refusal
      ? [`Kubernetes refuses the pods that take and restore snapshots: ${job.refusal.text}. ${jobAdvice(job.refusal)}`]
      : []),
    ...(await memberMeshWarnings(cluster, member.pod)),
    ...jobMeshWarnings(job.pod, ofJob?.spec.containers),
  ];
}

function delayProblems({ spec }: KubeCluster, release: number): CodedProblem[] {
  const seconds = spec.pod?.shutdownDelaySeconds;
  if (!seconds || release >= SLEEPS_SINCE) return [];
  const rule = `needs Kubernetes 1.${SLEEPS_SINCE} or later, and this cluster runs 1.${release}`;
  return [
    codedProblem(
      "ETCD_PREREQUISITE_MISSING",
      "pod.shutdownDelaySeconds",
      seconds,
      rule,
      "Remove the key, or upgrade Kubernetes first",
    ),
  ];
}

function jobAdvice(refusal: Objection): string {
  if (refusal.rule === "openshift-scc") return OPENSHIFT_ADVICE;
  if (!QUOTAS.includes(refusal.rule)) return "Set etcd:jobs, such as etcd:jobs.resources.limits";
  return `Have the quota raised${refusal.rule === "compute-quota" ? ", or lower what it names in etcd:jobs.resources" : ""}`;
}

function memberProblem({ spec }: KubeCluster, refusal: Objection): CodedProblem {
  const fix =
    refusal.rule === "pod-security"
      ? "Correct etcd:pod: the defaults fit the standard `restricted`"
      : "Set etcd:resources to fit, or have the rule of the namespace changed";
  return codedProblem(
    "ETCD_POD_REJECTED",
    "namespace",
    spec.namespace,
    `Kubernetes would refuse the members' pods: ${refusal.text}`,
    fix,
  );
}

function memberTemplate({ spec }: KubeCluster, release: number): Template {
  const defaults = podDefaultsFor(release);
  const { template } = renderWorkload(spec, { stage: finalStage(spec), defaults }).spec as { template: Template };
  const data = { name: DATA_VOLUME, persistentVolumeClaim: { claimName: claimName(spec, 0) } };
  return { ...template, spec: { ...template.spec, volumes: [data, ...(template.spec.volumes ?? [])] } };
}

function jobTemplate({ spec }: KubeCluster, restores: boolean): Template | undefined {
  const [cronJob] = renderBackup(spec);
  if (cronJob) return (cronJob.spec as { jobTemplate: { spec: { template: Template } } }).jobTemplate.spec.template;
  if (!restores) return undefined;
  const task = {
    id: "dry-run",
    from: claimName(spec, 1),
    into: claimName(spec, 0),
    scheme: "http",
    bump: "1",
  } as const;
  return (renderWriteJob(spec, task).spec as { template: Template }).template;
}

async function dryRun(cluster: KubeCluster, template: Template | undefined): Promise<Answer> {
  const { name, namespace } = cluster.spec;
  if (!template || !(await may(cluster, { group: "", resource: "pods", verb: "create", namespace }))) return {};
  const metadata = { ...template.metadata, name: `${name}-dry-run`, namespace };
  try {
    return {
      pod: await cluster.ports.kube.apply(
        { apiVersion: "v1", kind: "Pod", metadata, spec: template.spec },
        { dryRun: true },
      ),
    };
  } catch (error) {
    // A namespace that does not exist yet, or a webhook that is down, tells nothing about the pod.
    const { objection } = expected(error, "forbidden", "invalid", "not-found", "other");
    // The program may create it in the same update.
    return objection?.rule === "missing-object" ? {} : { refusal: objection };
  }
}
