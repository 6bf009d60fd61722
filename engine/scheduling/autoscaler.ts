import type { KubeObject } from "../../manifests";
import { topologyKeysOf } from "./neighbours";
import { closedBy, isSelected, requiredNodes, taintsOf } from "./nodes";
import type { PodFields } from "./pod";
import { meets, type NodeSelector, type Requirement } from "./selectors";

/**
 * Predicts whether a node added by an autoscaler could run a pod. Its size and labels are unknown, so they are assumed to
 * fit.
 */

type Labels = Record<string, string>;

const MARK = /^karpenter\.sh\/|^cluster-autoscaler\.kubernetes\.io\/|ClusterAutoscaler$/;
/** Taints that describe the state of one node, not the purpose of its pool. */
const STATE = /^node\.(cloudprovider\.)?kubernetes\.io\//;
/** Storage drivers use their own labels for zones and nodes. */
const ZONE_KEY = /(zone|region)(-id)?$/;
const NODE_KEY = /(^|\/)(host|node)[-_.]?(name|id)?$/i;
/** A label value that no node has. */
const UNSEEN = "(new)";

/**
 * Whether Karpenter or the Cluster Autoscaler manages nodes that suit the pod. The Cluster Autoscaler often leaves no
 * trace.
 */
export function isAutoscaled(pod: PodFields, nodes: KubeObject[]): boolean {
  const pool = nodes.filter((node) => {
    const taints = taintsOf(node).filter(({ key = "" }) => !STATE.test(key) && !MARK.test(key));
    return isSelected(node, pod) && !closedBy({ ...node, spec: { taints } }, pod);
  });
  // A pool may have been scaled to zero.
  return (nodes.some((node) => isSelected(node, pod)) ? pool : nodes).some((node) => {
    const { labels, annotations } = node.metadata;
    const keys = [...Object.keys({ ...labels, ...annotations }), ...taintsOf(node).map(({ key = "" }) => key)];
    return keys.some((key) => MARK.test(key));
  });
}

/** Whether a selector allows only certain nodes, as that of a local volume does. */
export function namesNodes(selector: NodeSelector | undefined, nodes: KubeObject[]): boolean {
  return openTerms(selector, nodes).length === 0;
}

/** The kinds of new nodes that both the pod's selectors and its volume allow, with the labels that affect its spread. */
export function possibleNodes(pod: PodFields, volume: NodeSelector | undefined, nodes: KubeObject[]): KubeObject[] {
  const selected = Object.entries(pod.nodeSelector ?? {}).map(([key, value]) => ({
    key,
    operator: "In",
    values: [value],
  }));
  if (selected.some((each) => namesNode(each, nodes))) return [];
  const zones = zonesOf(nodes);
  const spread = topologyKeysOf(pod).filter((key) =>
    nodes.some(({ metadata }) => metadata.labels?.[key] !== undefined),
  );
  const unseen = Object.fromEntries(spread.map((key) => [key, UNSEEN]));
  return openTerms(volume, nodes).flatMap((ofVolume) => {
    const inZone = ofVolume.filter(({ key }) => ZONE_KEY.test(key));
    // Only the existing nodes show which zone a driver's own label refers to.
    const known = zones.filter((zone) => inZone.every((each) => meets(zone[each.key], each)));
    const places: Labels[] = inZone.length > 0 && known.length > 0 ? known : [{}];
    return openTerms(requiredNodes(pod), nodes)
      .flatMap((ofPod) => places.map((place) => labelsFor([...ofVolume, ...ofPod, ...selected], place)))
      .filter((labels) => labels !== undefined)
      .map((labels) => ({
        apiVersion: "v1",
        kind: "Node",
        metadata: { name: UNSEEN, labels: { ...unseen, ...labels } },
      }));
  });
}

/** The terms of a selector that a new node could satisfy. */
function openTerms(selector: NodeSelector | undefined, nodes: KubeObject[]): Requirement[][] {
  return (selector?.nodeSelectorTerms ?? [{}])
    .filter(({ matchFields = [] }) => matchFields.every((each) => meets(UNSEEN, each)))
    .map(({ matchExpressions = [] }) => matchExpressions)
    .filter((term) => !term.some((each) => namesNode(each, nodes)));
}

/** A label identifies nodes if no two nodes share a value, and either its key suggests so or its values are node names. */
function namesNode({ key, operator }: Requirement, nodes: KubeObject[]): boolean {
  if (operator !== "In") return false;
  const labelled = nodes.map(({ metadata }) => metadata).filter(({ labels }) => labels?.[key] !== undefined);
  if (new Set(labelled.map(({ labels }) => labels![key])).size < labelled.length) return false;
  return NODE_KEY.test(key) || (!ZONE_KEY.test(key) && labelled.some(({ name, labels }) => labels![key] === name));
}

function zonesOf(nodes: KubeObject[]): Labels[] {
  const all = nodes.map(({ metadata }) => Object.entries(metadata.labels ?? {}).filter(([key]) => ZONE_KEY.test(key)));
  return [...new Map(all.map((entries) => [entries.join(), Object.fromEntries(entries)])).values()];
}

/** Adds the labels that the requirements need to `given`; undefined if they contradict `given` or each other. */
function labelsFor(requirements: Requirement[], given: Labels): Labels | undefined {
  const labels = { ...given };
  for (const key of new Set(requirements.map((each) => each.key))) {
    const own = requirements.filter((each) => each.key === key);
    const named = own.flatMap(({ operator, values = [] }) =>
      operator === "Gt" || operator === "Lt" ? [String(Number(values[0]) + (operator === "Gt" ? 1 : -1))] : values,
    );
    const choices = key in given ? [given[key]] : [...new Set(named), UNSEEN, undefined];
    const values = choices.filter((value) => own.every((each) => meets(value, each)));
    if (values.length === 0) return undefined;
    const value = values.length === 1 ? values[0] : UNSEEN;
    if (value !== undefined) labels[key] = value;
  }
  return labels;
}
