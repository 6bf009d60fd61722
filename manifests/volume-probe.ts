import type { core } from "@pulumi/kubernetes/types/input";
import { type EtcdSpec, METRICS_PORT, quantityValue, volumeProbeName } from "../config";
import { SNAPSHOT_FOR } from "./annotations";
import { sharedWithJobs } from "./job-fields";
import { COMPONENT, labels } from "./labels";
import { DATA_PATH } from "./place";
import { claimVolume, DATA_MOUNT } from "./restore";
import type { KubeObject } from "./types";

const PROBE = "volume-probe";

type Amounts = Record<string, string>;
type Resources = { requests?: Amounts; limits?: Amounts };

/**
 * Enough for an etcd without data, whose two log files of 64 MB count as memory on a tmpfs. The nodes and the quota need no
 * capacity for an extra member.
 */
const ENOUGH: Amounts = { cpu: "100m", memory: "256Mi", "ephemeral-storage": "64Mi" };

/** A standalone etcd that serves only its own pod. A member that ever gets this volume ignores the probe's data. */
const WRITER = {
  args: [
    `--data-dir=${DATA_PATH}/probe`,
    "--listen-client-urls=http://127.0.0.1:2379",
    "--advertise-client-urls=http://127.0.0.1:2379",
    "--listen-peer-urls=http://127.0.0.1:2380",
    `--listen-metrics-urls=http://0.0.0.0:${METRICS_PORT}`,
  ],
  // It is healthy once it has written its log and its database.
  readinessProbe: { httpGet: { path: "/health", port: METRICS_PORT }, periodSeconds: 1, timeoutSeconds: 5 },
};

interface Template {
  metadata: Pick<KubeObject["metadata"], "labels" | "annotations">;
  spec: core.v1.PodSpec & { affinity?: core.v1.Affinity; containers: core.v1.Container[] };
}

export interface ProbeTask {
  id: string;
  /** Whether the pod mounts the PVC of the same name. */
  mounts: boolean;
  /** Whether the pod requests the same resources as a member. */
  isFullSize: boolean;
}

/** For the PVC and the Job. If no later update deletes them, Kubernetes does so along with the workload. */
export function probeMetadata({ apiVersion, kind, metadata }: KubeObject): KubeObject["metadata"] {
  const { name, namespace, uid } = metadata;
  const owned = { ownerReferences: [{ apiVersion, kind, name, uid: uid! }] };
  return {
    name: volumeProbeName(metadata),
    namespace,
    labels: { ...labels(metadata, "member"), [COMPONENT]: PROBE },
    ...owned,
  };
}

export function isProbe({ metadata }: KubeObject): boolean {
  return metadata.labels?.[COMPONENT] === PROBE;
}

/**
 * A Job whose pod is admitted and placed like the next pod of a live workload. With a volume, it writes there as a member does,
 * becomes ready, and runs until it is deleted. Without one, it exits immediately.
 */
export function probeJob(workload: KubeObject, task: ProbeTask, jobs: EtcdSpec["jobs"] = {}): KubeObject {
  const { template } = workload.spec as { template: Template };
  const metadata = { ...probeMetadata(workload), annotations: { [SNAPSHOT_FOR]: task.id } };
  const pod = {
    metadata: {
      labels: { ...template.metadata.labels, ...jobs.labels, ...metadata.labels },
      annotations: { ...template.metadata.annotations, ...jobs.annotations },
    },
    spec: probePod(template.spec, metadata.name, task),
  };
  return { apiVersion: "batch/v1", kind: "Job", metadata, spec: { backoffLimit: 1, template: pod } };
}

function probePod(member: Template["spec"], claim: string, { mounts, isFullSize }: ProbeTask): core.v1.PodSpec {
  const {
    image,
    imagePullPolicy,
    command,
    securityContext,
    terminationMessagePolicy,
    resources = {},
  } = member.containers[0]!;
  const { requests, limits } = resources as Resources;
  const container = {
    name: "probe",
    ...{ image, imagePullPolicy, command, securityContext, terminationMessagePolicy },
    ...(mounts ? WRITER : { args: ["--version"] }),
    resources: isFullSize ? resources : { requests: capped(requests), limits: capped(limits) },
    volumeMounts: mounts ? [DATA_MOUNT] : [],
  };
  const initContainers = mounts ? ((member.initContainers ?? []) as core.v1.Container[]).filter(preparesVolume) : [];
  const needed = initContainers.flatMap(mountsOf).map(({ name }) => name);
  const volumes = ((member.volumes ?? []) as core.v1.Volume[]).filter(({ name }) => needed.includes(name));
  return {
    ...sharedWithJobs(member),
    ...(isFullSize && member.resources && { resources: member.resources }),
    restartPolicy: "Never",
    // The rules that keep members apart would keep this pod off every node: the old member still runs.
    affinity: { nodeAffinity: member.affinity?.nodeAffinity },
    topologySpreadConstraints: [],
    initContainers,
    containers: [container],
    volumes: mounts ? [claimVolume(DATA_MOUNT.name, claim), ...volumes] : [],
  };
}

/** If a StorageClass ignores `fsGroup`, an init container may chown the volume to the member's user. */
function preparesVolume(container: core.v1.Container): boolean {
  return (
    !container.restartPolicy && mountsOf(container).some(({ name, readOnly }) => name === DATA_MOUNT.name && !readOnly)
  );
}

function mountsOf({ volumeMounts = [] }: core.v1.Container): core.v1.VolumeMount[] {
  return volumeMounts as core.v1.VolumeMount[];
}

/** A ResourceQuota rejects a pod that omits a resource it tracks, so keep the same resource names as a member. */
function capped(amounts: Amounts = {}): Amounts {
  const least = (a: string, b: string = a): string => (quantityValue(a)! < quantityValue(b)! ? a : b);
  return Object.fromEntries(Object.entries(amounts).map(([name, amount]) => [name, least(amount, ENOUGH[name])]));
}
