import type { apps, core } from "@pulumi/kubernetes/types/output";
import { type EtcdSpec, type LeafAlias, type LeafSpec, roleOf, trustBundleName } from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import type { RbacPermission } from "../ports";
import { isFinished, type PodSpec, readsKey, referencesOf, workloadOf } from "./references";

const KINDS: Record<string, string> = { deployment: "Deployment", statefulset: "StatefulSet", daemonset: "DaemonSet" };

/** Whether `tls.clients[].restart` accepts this kind, unlike that of a Job or a single pod. */
export function isWorkload(ref: string): boolean {
  return ref.split("/")[0]! in KINDS;
}

/** An entry of `tls.clients[].restart`. */
export interface Declared {
  /** Such as `deployment/storefront`. */
  ref: string;
  /** The first entry of `tls.clients` that lists it. */
  alias: LeafAlias;
}

/** A declared workload that exists. */
export interface Application extends Declared {
  object: Workload;
  /** Including those that are being deleted: they may still open connections. */
  pods: ApplicationPod[];
  /** The names of all Secrets that it reads. */
  secrets: string[];
  /** The spec's client certificates whose Secrets it reads. */
  leaves: LeafSpec[];
  configMaps: string[];
  readsBundle: boolean;
  /** Whether its containers get `ca.crt` from the Secret of such a certificate. */
  getsCaFile: boolean;
}

export interface Workload extends KubeObject {
  spec: {
    replicas?: number;
    paused?: boolean;
    updateStrategy?: { type?: string; rollingUpdate?: { partition?: number } };
    template: { metadata?: { annotations?: Record<string, string> }; spec: PodSpec };
  };
  status?: Partial<apps.v1.StatefulSetStatus & apps.v1.DaemonSetStatus>;
}

/** Times are in milliseconds since the epoch, rounded down to whole seconds. */
export interface ApplicationPod {
  name: string;
  uid: string;
  annotations: Record<string, string>;
  secrets: string[];
  createdAt: number;
  /** When each of its running containers started. */
  starts: number[];
  ready: boolean;
  isTerminating: boolean;
  /** The revision of its StatefulSet's template. */
  revision: string | undefined;
  /** Why a container is waiting, or the pod is not scheduled. */
  trouble: string | undefined;
}

/** The declared workloads, without duplicates. */
export function declaredWorkloads({ tls }: Pick<EtcdSpec, "tls">): Declared[] {
  const all = (tls?.applications ?? []).flatMap(({ alias, restart = [] }) => restart.map((ref) => ({ ref, alias })));
  return all.filter(({ ref }, index) => all.findIndex((other) => other.ref === ref) === index);
}

export function restartPermissions(spec: EtcdSpec): RbacPermission[] {
  const resources = new Set(declaredWorkloads(spec).map(({ ref }) => `${ref.split("/")[0]}s`));
  return [...resources].flatMap((resource) =>
    ["get", "patch"].map((verb) => ({ group: "apps", resource, verb, namespace: spec.namespace })),
  );
}

/** Skips declared workloads that do not exist. */
export async function readApplications(
  cluster: KubeCluster,
  declared: Declared[] = declaredWorkloads(cluster.spec),
): Promise<Application[]> {
  if (declared.length === 0) return [];
  const { spec } = cluster;
  const read = ({ ref }: Declared): Promise<KubeObject | undefined> => {
    const [kind, name] = ref.split("/");
    return cluster.get("apps/v1", KINDS[kind!]!, name!);
  };
  const [pods, ...objects] = await Promise.all([readPods(cluster), ...declared.map(read)]);
  const certificates = [...(spec.tls?.certificates ?? []), ...(spec.tls?.clients ?? [])];
  return declared.flatMap(({ ref, alias }, index) => {
    const object = objects[index] as Workload | undefined;
    if (!object) return [];
    const { secrets, configMaps } = referencesOf(object.spec.template.spec);
    const leaves = certificates.filter((leaf) => roleOf(leaf.alias) === "client" && secrets.includes(leaf.secretName));
    return {
      ref,
      alias,
      object,
      pods: pods.filter((pod) => workloadOf(pod) === ref).map(applicationPod),
      secrets,
      leaves,
      configMaps,
      getsCaFile: leaves.some(({ secretName }) => readsKey(object.spec.template.spec, secretName, "ca.crt")),
      readsBundle: configMaps.includes(trustBundleName(spec)),
    };
  });
}

/** The pods of the namespace that have not finished. */
export async function readPods({ ports, spec }: KubeCluster): Promise<KubeObject[]> {
  return (await ports.kube.list("v1", "Pod", spec.namespace)).filter((pod) => !isFinished(pod));
}

export function readsOurFiles({ leaves, readsBundle }: Application): boolean {
  return leaves.length > 0 || readsBundle;
}

/** Whether it gets the members' CA from its certificate's Secret, as far as its pod spec shows. */
export function needsCaFile({ getsCaFile, readsBundle }: Application): boolean {
  return getsCaFile && !readsBundle;
}

export function createdAt({ metadata }: KubeObject): number {
  return Date.parse(metadata.creationTimestamp ?? "");
}

export function applicationPod(pod: KubeObject): ApplicationPod {
  const { name, uid = "", annotations = {} } = pod.metadata;
  const status = (pod.status ?? {}) as Partial<core.v1.PodStatus>;
  const states = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])].map(
    ({ state }) => state,
  );
  const { reason, message } = states.find((state) => state?.waiting)?.waiting ?? {};
  const condition = (wanted: string) => status.conditions?.find(({ type }) => type === wanted);
  return {
    name,
    uid,
    annotations,
    secrets: referencesOf(pod.spec as PodSpec).secrets,
    createdAt: createdAt(pod),
    starts: states.flatMap((state) => (state?.running ? [Date.parse(state.running.startedAt)] : [])),
    ready: condition("Ready")?.status === "True",
    isTerminating: "deletionTimestamp" in pod.metadata,
    revision: pod.metadata.labels?.["controller-revision-hash"],
    trouble: [reason, message].filter(Boolean).join(": ") || condition("PodScheduled")?.message,
  };
}

/** Why `kubectl rollout status` would still wait; undefined if all pods have the newest template and are available. */
export function notRolledOut({ object: { kind, metadata, spec, status = {} }, pods }: Application): string | undefined {
  if ((status.observedGeneration ?? 0) < (metadata.generation ?? 0))
    return "its controller has not seen the change yet";
  const [wanted = 0, updated = 0, available = 0] =
    kind === "DaemonSet"
      ? [status.desiredNumberScheduled, status.updatedNumberScheduled, status.numberAvailable]
      : [spec.replicas ?? 1, status.updatedReplicas, status.availableReplicas];
  if (Math.min(updated, available) >= wanted && (status.replicas ?? 0) <= updated) return undefined;
  const unready = pods.find(({ ready }) => !ready);
  if (unready) return `pod ${unready.name} is not ready${unready.trouble ? ` (${unready.trouble})` : ""}`;
  return `${updated} of ${wanted} pods are updated, and ${available} are available`;
}

/** Why a new template would not replace every pod. */
export function whyNotRolling({ object: { spec } }: Application): string | undefined {
  if (spec.paused) return "its rollout is paused";
  if (spec.updateStrategy?.type === "OnDelete") return "its update strategy is OnDelete";
  return spec.updateStrategy?.rollingUpdate?.partition ? "its update strategy has a partition" : undefined;
}
