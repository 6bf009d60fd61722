import { type CodedProblem, codedProblem, describeProblem, keyName } from "../../config";
import {
  finalStage,
  PEER_STAGE,
  podDefaultsFor,
  renderBackup,
  renderWorkload,
  renderWriteJob,
  SLEEPS_SINCE,
} from "../../manifests";
import { type KubeCluster, withTemplateStorage } from "../cluster";
import { claimName } from "../data";
import { type ApiRejection, type LiveWorkload, tolerate } from "../ports";
import {
  type Answer,
  checkOf,
  dryRunPod,
  isOverQuota,
  memberPod,
  type PodResources,
  type PodTemplate,
  refusedPodProblem,
  refuseOrWarn,
  skips,
  withOrdinal,
} from "../scheduling";
import { droppedFieldProblems } from "./dropped-fields";
import { sharedManagers } from "./field-owners";
import { jobMeshWarnings, memberMeshProblems } from "./mesh";
import { openShiftAdvice, openShiftProblems, openShiftWarnings } from "./openshift";
import { quotaSumProblems } from "./resource-quota";

/** The pods that the update will create. */
export interface ComingPods {
  /** `again`: each new pod replaces one that has terminated. */
  members: "none" | "again" | "more";
  /** Whether a restore runs its Jobs. The Jobs of `backup` are always expected. */
  restores: boolean;
  /** Whether the volume for snapshots is new. */
  backupVolume: boolean;
}

interface Template extends PodTemplate {
  spec: PodTemplate["spec"] & { containers: { name: string }[] };
}

/**
 * ResourceQuota, LimitRange and Pod Security treat a pod the same regardless of who creates it. Other policies only block
 * an update that would stop a member: see `findRestartProblems`.
 */
const CERTAIN: ApiRejection["rule"][] = ["compute-quota", "other-quota", "minimum", "limits", "pod-security"];

/** Returns warnings. Throws `Refusal` if a member would not get its pod. */
export async function tryPods(
  cluster: KubeCluster,
  coming: ComingPods,
  release = SLEEPS_SINCE,
  workload?: LiveWorkload,
): Promise<string[]> {
  const { spec } = cluster;
  const ordinal = coming.members === "more" ? (workload?.replicas ?? 0) : 0;
  const template =
    coming.members === "none" ? undefined : withOrdinal(spec, nextMemberPod(cluster, release, workload), ordinal);
  const ofDelay = refuseOrWarn(spec, "features", delayProblems(cluster, release));
  const ofJob = jobTemplate(cluster, coming.restores);
  const [member, job] = await Promise.all([dryRun(cluster, template), dryRun(cluster, ofJob)]);
  // In a dry run, the quota counts both the new pod and the pod that it replaces.
  const refusal = coming.members === "again" && isOverQuota(member.refusal) ? undefined : member.refusal;
  const pod = (member.pod ?? template)?.spec as PodResources | undefined;
  const isCertain = refusal && CERTAIN.includes(refusal.rule);
  // For a restart, the skipped check already gives its own warning.
  const isDoubtful = refusal && !isCertain && !(coming.members === "again" && skips(spec, "admission"));
  const meshed = await memberMeshProblems(cluster, member.pod);
  // Members that talk over TLS already may get around the sidecar in another way.
  const addsTls = workload?.templateAnnotations[PEER_STAGE] === "plain";
  return [
    ...ofDelay,
    ...refuseOrWarn(spec, "quota", pod || coming.backupVolume ? await quotaSumProblems(cluster, pod) : []),
    ...refuseOrWarn(spec, checkOf(refusal), isCertain ? [refusedPodProblem(spec, refusal)] : []),
    ...refuseOrWarn(spec, "admission", await openShiftProblems(cluster, refusal)),
    ...refuseOrWarn(spec, "features", droppedFieldProblems(spec, member.pod)),
    ...(template ? await openShiftWarnings(cluster, member.pod) : []),
    ...(isDoubtful
      ? [
          `Kubernetes refuses a pod like those of the members, in a dry run: ${refusal.text}. Check that your policies admit the members`,
        ]
      : []),
    ...(job.refusal
      ? [`Kubernetes refuses the pods that take and restore snapshots: ${job.refusal.text}. ${jobAdvice(job.refusal)}`]
      : []),
    ...(addsTls ? refuseOrWarn(spec, "admission", meshed) : meshed.map(describeProblem)),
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

function jobAdvice(refusal: ApiRejection): string {
  if (refusal.rule === "openshift-scc") return openShiftAdvice();
  if (!isOverQuota(refusal)) return `Set ${keyName("jobs")}, such as ${keyName("jobs.resources.limits")}`;
  return `Have the quota raised${refusal.rule === "compute-quota" ? `, or lower what it names in ${keyName("jobs.resources")}` : ""}`;
}

/** A member's pod after the update. */
function nextMemberPod({ spec }: KubeCluster, release = SLEEPS_SINCE, workload?: LiveWorkload): PodTemplate {
  const defaults = podDefaultsFor(release);
  const { template } = renderWorkload(spec, { stage: finalStage(spec), defaults }).spec as { template: Template };
  return memberPod(spec, template, workload);
}

/** Like `nextMemberPod`, but includes what other tools and admission add to the workload's template. */
export async function admittedMemberPod(
  cluster: KubeCluster,
  workload: LiveWorkload,
  release = SLEEPS_SINCE,
): Promise<PodTemplate> {
  const { spec } = cluster;
  const wanted = renderWorkload(withTemplateStorage(spec, workload), {
    stage: finalStage(spec),
    defaults: podDefaultsFor(release),
  });
  // Until the engine owns Pulumi's fields, a dry run on the real workload would keep the fields that the config removes.
  const name = sharedManagers(workload.object) ? `${spec.name}-dry-run` : spec.name;
  const admitted = await cluster.ports.kube
    .apply({ ...wanted, metadata: { ...wanted.metadata, name } }, { dryRun: true })
    .catch(tolerate("forbidden", "invalid", "other"));
  return memberPod(spec, ((admitted ?? wanted).spec as { template: Template }).template, workload);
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

async function dryRun(cluster: KubeCluster, template: PodTemplate | undefined): Promise<Answer> {
  const answer = template ? await dryRunPod(cluster, template) : {};
  // The program may create the missing object in the same update.
  return answer.refusal?.rule === "missing-object" ? {} : answer;
}
