import { type CodedProblem, type EtcdSpec, keyName, memberName } from "../../../config";
import { type KubeObject, labels, memberSelector } from "../../../manifests";
import { type KubeCluster, oldWorkload } from "../../cluster";
import { tolerate } from "../../ports";
import { type LabelSelector, selects } from "../../scheduling";

/** Finds selectors that cannot distinguish the old pods and PVCs from the new ones. */

type Labels = Record<string, string>;

const INSTANCE = "app.kubernetes.io/instance";
const POD_NAME = "statefulset.kubernetes.io/pod-name";

/** Leaves space for a suffix within a valid name. */
const LONGEST_STEM = 24;

interface OldSpec {
  replicas?: number;
  template?: { metadata?: { labels?: Labels } };
  volumeClaimTemplates?: { metadata?: { labels?: Labels } }[];
}

/** Problems that prevent a migration under the spec's name. */
export async function overlapProblems({ ports: { kube }, spec }: KubeCluster): Promise<CodedProblem[]> {
  // The permission check reports missing permissions.
  const list = async (apiVersion: string, kind: string): Promise<KubeObject[]> =>
    (await kube.list(apiVersion, kind, spec.namespace).catch(tolerate("forbidden"))) ?? [];
  const [old, ...lists] = await Promise.all([
    oldWorkload(kube, spec),
    list("v1", "Service"),
    list("policy/v1", "PodDisruptionBudget"),
  ]);
  return old ? overlapsOf(spec, old.object, lists.flat()) : [];
}

/** `selecting`: the Services and PodDisruptionBudgets in the namespace. */
export function overlapsOf(spec: EtcdSpec, old: KubeObject, selecting: KubeObject[]): CodedProblem[] {
  const oldPods = podLabelsOf(old);
  const ofOld = selecting.filter((object) => oldPods.some((pod) => selects(selectorOf(object), pod)));
  const taking = (name: string): KubeObject[] =>
    ofOld.filter((object) => ownPodLabels({ ...spec, name }).some((pod) => selects(selectorOf(object), pod)));
  const instances = [old.metadata.labels, ...oldPods, ...claimLabelsOf(old)].map((each) => each?.[INSTANCE]);
  const isInUse = (name: string): boolean =>
    instances.includes(name) ||
    [old, ...selecting].some(({ metadata }) => metadata.name === name || metadata.name.startsWith(`${name}-`));
  const free = otherNames(spec.name, selecting.length + instances.length).filter((name) => !isInUse(name));
  const other = free.find((name) => taking(name).length === 0) ?? free[0]!;
  const always = taking(other);
  const byName = taking(spec.name).filter((object) => !always.includes(object));
  const harms = [
    byName.length > 0 && `${namesOf(byName)} would also select the new pods`,
    oldPods.some((pod) => selects({ matchLabels: memberSelector(spec) }, pod)) &&
      "the new Services and the new PodDisruptionBudget would also select the old pods",
    instances.includes(spec.name) &&
      `deleting the old objects by their label ${INSTANCE}=${spec.name} would also delete the new pods and PersistentVolumeClaims`,
  ].filter((harm) => harm);
  const named: CodedProblem = {
    code: "ETCD_MIGRATION_BLOCKED",
    path: "etcd:name",
    value: spec.name,
    rule: `must distinguish the new cluster from StatefulSet ${old.metadata.name}, but ${harms.join(", and ")}`,
    fix: `Choose another name, such as ${other}`,
  };
  return [...(harms.length > 0 ? [named] : []), ...(always.length > 0 ? [tooWide(spec, always, oldPods[0]!)] : [])];
}

/** These selectors match the new pods under any name. */
function tooWide(spec: EtcdSpec, objects: KubeObject[], oldPod: Labels): CodedProblem {
  const own = labels(spec, "member");
  const isByConfig = objects.every((object) => !selects(selectorOf(object), own));
  const [key] = Object.keys(oldPod).filter((each) => each !== POD_NAME && own[each] !== oldPod[each]);
  const narrow = `Add a label that only the old pods have to each selector${key ? `, such as ${key}=${oldPod[key]}` : ""}`;
  return {
    code: "ETCD_MIGRATION_BLOCKED",
    path: "etcd:migrate.statefulSet",
    value: spec.migrate!.statefulSet,
    rule: `${namesOf(objects)} of its pods would also select the new pods, under any name`,
    fix:
      isByConfig && (spec.pod?.labels || spec.commonMetadata?.labels)
        ? `Leave the selected labels out of ${spec.commonMetadata?.labels ? `${keyName("commonMetadata.labels")}, ` : ""}${keyName("pod.labels")} and ${keyName("jobs.labels")} until the old members have left`
        : narrow,
  };
}

/** Undefined for a budget that selects the whole namespace, because it does not belong to the old members. */
function selectorOf({ kind, spec }: KubeObject): LabelSelector | undefined {
  const { selector } = spec as { selector?: object };
  const found: LabelSelector | undefined = kind === "Service" ? { matchLabels: selector as Labels } : selector;
  return Object.keys(found?.matchLabels ?? {}).length > 0 || found?.matchExpressions?.length ? found : undefined;
}

function podLabelsOf({ metadata, spec }: KubeObject): Labels[] {
  const { replicas, template } = spec as OldSpec;
  return Array.from({ length: replicas || 1 }, (_, ordinal) => ({
    ...template?.metadata?.labels,
    [POD_NAME]: `${metadata.name}-${ordinal}`,
  }));
}

function claimLabelsOf({ spec }: KubeObject): (Labels | undefined)[] {
  return ((spec as OldSpec).volumeClaimTemplates ?? []).map(({ metadata }) => metadata?.labels);
}

function ownPodLabels(spec: EtcdSpec): Labels[] {
  const member = {
    ...spec.commonMetadata?.labels,
    ...spec.pod?.labels,
    ...labels(spec, "member"),
    [POD_NAME]: memberName(spec, 0),
  };
  return [
    member,
    ...(spec.backup ? [{ ...spec.commonMetadata?.labels, ...spec.jobs?.labels, ...labels(spec, "backup") }] : []),
  ];
}

/** Returns more candidate names than `taken` objects and labels can occupy. */
function otherNames(name: string, taken: number): string[] {
  const stem = name.slice(0, LONGEST_STEM).replace(/-+$/, "");
  return Array.from({ length: taken + 3 }, (_, index) => `${stem}-v${index + 2}`).filter((each) => each !== name);
}

function namesOf(objects: KubeObject[]): string {
  return objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`).join(", ");
}
