import type { batch, core } from "@pulumi/kubernetes/types/input";
import { type BackupSpec, quantityValue } from "../config";
import { sharedWithJobs } from "./job-fields";
import { labels } from "./labels";
import { SNAPSHOTS_PATH } from "./place";
import { podName } from "./pod";
import { rcloneOf } from "./rclone";
import { CONTAINER_SECURITY, podSecurity } from "./security";
import type { MemberSpec } from "./types";
import { backupMounts } from "./volumes";

/** Fails a stuck snapshot, such as one whose volume cannot be mounted, so that it does not block the next one. */
export const DEADLINE_SECONDS = 3600;

/** How long a finished Job and its logs are kept. A restore that resumes within this time finds the Job's output. */
export const KEPT_SECONDS = 6 * 3600;

export interface PodParts
  extends Pick<
    core.v1.PodSpec,
    "initContainers" | "containers" | "volumes" | "affinity" | "nodeSelector" | "serviceAccountName"
  > {
  annotations?: Record<string, string>;
}

/** A Job whose pods read or write snapshots. */
export function backupJobSpec(spec: MemberSpec, { annotations, ...parts }: PodParts): batch.v1.JobSpec {
  const { pod = {}, jobs = {} } = spec;
  const { nodeSelector, imagePullSecrets } = pod;
  const tolerations = jobs.tolerations ? [...(pod.tolerations ?? []), ...jobs.tolerations] : pod.tolerations;
  const placement = { nodeSelector, tolerations, imagePullSecrets, priorityClassName: jobs.priorityClassName };
  return {
    activeDeadlineSeconds: DEADLINE_SECONDS,
    backoffLimit: 3,
    template: {
      metadata: {
        labels: { ...jobs.labels, ...labels(spec, "backup") },
        annotations: jobs.annotations ? { ...jobs.annotations, ...annotations } : annotations,
      },
      spec: {
        ...sharedWithJobs(pod.spec ?? {}),
        // The pods of failed attempts stay, with their logs.
        restartPolicy: "Never",
        serviceAccountName: rcloneOf(spec.backup)?.serviceAccountName,
        automountServiceAccountToken: false,
        enableServiceLinks: false,
        securityContext: podSecurity(spec.pod),
        ...(placement as Partial<core.v1.PodSpec>),
        ...parts,
      },
    },
  };
}

/** One container of such a pod. */
export function backupContainer(
  { imagePullPolicy, jobs }: MemberSpec,
  name: string,
  image: string,
  { env = [], ...fields }: Partial<core.v1.Container>,
): core.v1.Container {
  return {
    name,
    image,
    imagePullPolicy,
    terminationMessagePolicy: "FallbackToLogsOnError",
    resources: {
      requests: { ...usualRequests(jobs?.resources?.limits), ...jobs?.resources?.requests },
      limits: jobs?.resources?.limits,
    },
    securityContext: CONTAINER_SECURITY,
    volumeMounts: backupMounts(),
    ...fields,
    env: [podName(), ...(env as core.v1.EnvVar[])],
  };
}

/** Kubernetes rejects a request above its limit. */
function usualRequests(limits: Record<string, string> = {}): Record<string, string> {
  const atMost = (usual: string, limit = usual): string =>
    quantityValue(limit)! < quantityValue(usual)! ? limit : usual;
  return { cpu: atMost("50m", limits.cpu), memory: atMost("64Mi", limits.memory) };
}

/** A container that runs a script in the snapshot directory. */
export function shellContainer(
  spec: MemberSpec,
  place: Pick<BackupSpec, "image" | "s3" | "remote">,
  name: string,
  script: string,
  fields: Partial<core.v1.Container> = {},
): core.v1.Container {
  const command = ["/bin/sh", "-euc", script];
  const { container, mounts = [] } = rcloneOf(place) ?? {};
  return backupContainer(spec, name, place.image, {
    command,
    workingDir: SNAPSHOTS_PATH,
    ...container,
    ...fields,
    env: [container?.env ?? [], fields.env ?? []].flat() as core.v1.EnvVar[],
    volumeMounts: [fields.volumeMounts ?? backupMounts(), mounts].flat() as core.v1.VolumeMount[],
  });
}
