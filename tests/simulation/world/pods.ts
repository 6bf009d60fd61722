import { createHash } from "node:crypto";
import { exitCause } from "../../../engine/adapters/exit-reason";
import { missingIn } from "../../../engine/adapters/kubernetes/pod";
import { Failure, type LivePod, type LiveWorkload } from "../../../engine/ports";
import { type KubeObject, podFlags, TRUST_BUNDLE_KEY } from "../../../manifests";
import { frozen } from "./frozen";
import { failureOf } from "./mistakes";
import { NODE } from "./room";

export interface PodTemplate {
  metadata: { annotations: Record<string, string>; labels?: Record<string, string> };
  spec: { volumes?: Volume[]; initContainers?: Container[]; containers?: Container[] };
}

export interface Container {
  name?: string;
  image: string;
  command?: string[];
  args?: string[];
  env?: Variable[];
  readinessProbe?: object;
}

interface Variable {
  name: string;
  valueFrom?: { configMapKeyRef?: { name: string; key: string } };
}

interface Volume {
  name?: string;
  persistentVolumeClaim?: { claimName: string };
  secret?: { secretName: string };
  configMap?: { name: string; items?: { key: string; path: string }[] };
}

export interface Pod {
  name: string;
  ordinal: number;
  uid: string;
  createdAt?: number;
  revision: string;
  template: PodTemplate;
  phase: "waiting" | "running" | "terminating";
  /** It is terminating, and its process has not ended yet. */
  isStopping?: true;
  /** Its node has failed while it was stopping, which its status does not show. */
  isOnFailedNode?: true;
  ready: boolean;
  trouble?: string;
  /** Kubernetes then calls the pod unready, although `ready` holds for etcd. */
  hasBrokenSidecar?: boolean;
  /** Kubernetes keeps it while the container runs again. */
  lastExit?: string;
  /** The kubelet says Ready no earlier than this. */
  readyFrom: number;
  /** Since when the probe has failed. */
  failingSince?: number;
  /** What the mounted files hold now. */
  files: {
    peer?: string | undefined;
    server?: string | undefined;
    trust?: string | undefined;
    crl?: string | undefined;
  };
  /** When the kubelet wrote them last. */
  filesAt: number;
}

interface WorkloadObject extends KubeObject {
  spec: { replicas: number; template: PodTemplate; volumeClaimTemplates?: object[] };
}

/**
 * The workload as its controller has it, under OnDelete and Parallel: pods that are missing are made from the newest
 * template that the controller has seen, and pods that are there are left alone.
 */
export class Workload {
  object: WorkloadObject;
  generation = 1;
  /** Set by others in the pod template: server-side apply leaves alone what it does not own. */
  readonly foreignAnnotations: Record<string, string> = {};
  /** Annotations of the workload itself that belong to another field manager of the engine. */
  private readonly recordsBy = new Map<string, Record<string, string>>();
  /** What the engine, or Pulumi, applied last. */
  applied: KubeObject;
  /** Somebody has edited it since. */
  edited = false;
  editedAt = 0;
  /** Somebody has annotated its template since: whoever has verified the members by then restarts none. */
  annotated = false;
  /** Whether the engine has seen what it applied last, and so can tell an edit from that. */
  known = false;
  /** The last revision that anybody was told: nobody can act on a later one. */
  shownRevision = "";
  observed: { generation: number; template: PodTemplate; revision: string };

  constructor(object: KubeObject) {
    this.object = object as WorkloadObject;
    this.applied = object;
    this.observed = this.seen();
  }

  /** Server-side apply; says whether the spec changed, so that the controller has something to see. */
  apply(applied: KubeObject): boolean {
    const object = this.withForeign(applied as WorkloadObject);
    const changed = this.object !== object && JSON.stringify(this.object.spec) !== JSON.stringify(object.spec);
    const claims = ({ spec }: WorkloadObject) => JSON.stringify(spec.volumeClaimTemplates);
    if (changed && claims(this.object) !== claims(object))
      throw new Failure(
        "invalid",
        'StatefulSet.apps "db" is invalid: spec: Forbidden: updates to statefulset spec are forbidden',
      );
    this.object = object;
    if (changed) this.generation += 1;
    return changed;
  }

  private withForeign(object: WorkloadObject): WorkloadObject {
    if (Object.keys(this.foreignAnnotations).length === 0) return object;
    const { template } = object.spec;
    const annotations = { ...template.metadata.annotations, ...this.foreignAnnotations };
    const merged = { ...template, metadata: { ...template.metadata, annotations } };
    return frozen({ ...object, spec: { ...object.spec, template: merged } });
  }

  /** The object without what others have put into it. */
  own(): WorkloadObject {
    if (Object.keys(this.foreignAnnotations).length === 0) return this.object;
    const { template } = this.object.spec;
    const annotations = Object.entries(template.metadata.annotations).filter(
      ([name]) => !this.foreignAnnotations[name],
    );
    const own = { ...template, metadata: { ...template.metadata, annotations: Object.fromEntries(annotations) } };
    return { ...this.object, spec: { ...this.object.spec, template: own } };
  }

  private get records(): Record<string, string> {
    return Object.assign({}, ...this.recordsBy.values());
  }

  get isReplacing(): boolean {
    return "pulumi-etcd/replacing" in this.records;
  }

  isReplacingMember(name: string): boolean {
    return this.records["pulumi-etcd/replacing"]?.includes(`"${name}`) ?? false;
  }

  record(fieldManager: string, { metadata: { annotations = {} } }: KubeObject): void {
    this.recordsBy.set(fieldManager, annotations);
  }

  observe(): void {
    this.observed = this.seen();
  }

  live(): LiveWorkload {
    this.shownRevision = this.observed.revision;
    this.known ||= !this.edited && this.observed.generation === this.generation;
    return {
      kind: this.object.kind as LiveWorkload["kind"],
      uid: "workload",
      generation: this.generation,
      observedGeneration: this.observed.generation,
      replicas: this.object.spec.replicas,
      updateRevision: this.observed.revision,
      annotations: { ...this.object.metadata.annotations, ...this.records },
      templateAnnotations: this.object.spec.template.metadata.annotations,
      object: this.object,
    };
  }

  /** Revisions go by content, so a template that comes back has its old revision. */
  private seen() {
    const { template } = this.object.spec;
    return { generation: this.generation, template, revision: revisionOf(template) };
  }
}

const revisions = new WeakMap<PodTemplate, string>();

function revisionOf(template: PodTemplate): string {
  const known = revisions.get(template);
  if (known) return known;
  const hash = createHash("sha256").update(JSON.stringify(template)).digest("hex").slice(0, 10);
  revisions.set(template, `rev-${hash}`);
  return `rev-${hash}`;
}

export function livePod(pod: Pod): LivePod {
  const failure = failureOf(pod);
  return {
    ...(failure && { failure }),
    name: pod.name,
    uid: pod.uid,
    createdAt: pod.createdAt,
    ordinal: pod.ordinal,
    revision: pod.revision,
    ready: pod.ready && !pod.hasBrokenSidecar,
    node: NODE,
    terminating: pod.phase === "terminating",
    ...(pod.isStopping && { running: true, stopping: true }),
    annotations: pod.template.metadata.annotations,
    flags: podFlags(pod.template.spec),
    ...(pod.trouble && { trouble: pod.trouble }),
    ...(pod.phase === "running" ? { running: true } : missingIn(pod.trouble)),
    ...(pod.phase === "waiting" &&
      /^(Error|CrashLoopBackOff)/.test(pod.trouble ?? "") && { exit: exitCause(pod.trouble) }),
  };
}

/** A pod as the API server lists it, as far as anybody reads it. */
export function podObject(pod: Pod, namespace: string): KubeObject {
  const deleted = pod.phase === "terminating" && { deletionTimestamp: "2030-01-01T00:00:00Z" };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: pod.name, namespace, labels: pod.template.metadata.labels, ...deleted } as KubeObject["metadata"],
    spec: { ...pod.template.spec, nodeName: NODE },
  };
}

/** Without the key for tokens, which no simulated member reads. */
export const secretsOf = (template: PodTemplate) =>
  (template.spec.volumes ?? []).flatMap(({ name, secret }) =>
    secret && name !== "pulumi-etcd-jwt" ? [secret.secretName] : [],
  );

export const configMapsOf = (template: PodTemplate) =>
  (template.spec.volumes ?? []).flatMap(({ configMap }) => (configMap ? [configMap.name] : []));

/** The variables that a container gets from ConfigMaps, read at each of its starts; `undefined` where one is missing. */
export function variablesOf(
  template: PodTemplate,
  configMaps: Map<string, KubeObject>,
): Record<string, string> | undefined {
  const refs = (template.spec.containers?.[0]?.env ?? []).flatMap(({ name, valueFrom }) =>
    valueFrom?.configMapKeyRef ? [{ variable: name, ...valueFrom.configMapKeyRef }] : [],
  );
  const values = refs.map(({ variable, name, key }): [string, string | undefined] => [
    variable,
    (configMaps.get(name)?.data as Record<string, string> | undefined)?.[key],
  ]);
  return values.some(([, value]) => value === undefined) ? undefined : (Object.fromEntries(values) as never);
}

/** The CA certificates in a trust bundle, as clients find them. */
export function bundleOf(configMap: KubeObject | undefined): string {
  return (configMap?.data as Record<string, string> | undefined)?.[TRUST_BUNDLE_KEY] ?? "";
}

/** The keys of ConfigMaps that a pod mounts; it does not start where one is missing. */
export const configMapItemsOf = (template: PodTemplate) =>
  (template.spec.volumes ?? []).flatMap(({ configMap }) =>
    (configMap?.items ?? []).map(({ key }) => ({ name: configMap?.name ?? "", key })),
  );

/** The CA certificates that a member is started with. */
export function mountedBundle(template: PodTemplate, configMaps: Map<string, KubeObject>): string | undefined {
  const [item] = configMapItemsOf(template);
  const data = item && (configMaps.get(item.name)?.data as Record<string, string> | undefined);
  return item && data?.[item.key];
}
