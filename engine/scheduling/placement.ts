import { codedProblem, keyName } from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { LIST_VOLUMES, may, readClaim } from "../data";
import { isAutoscaled, namesNodes, possibleNodes } from "./autoscaler";
import { ifAllowed } from "./if-allowed";
import { apartRule, hasPodAffinity, type NodeRule, whyFull } from "./neighbours";
import { NodePods } from "./node-pods";
import { closedBy, isSelected, READ_NODES } from "./nodes";
import { type PodObject, type Prediction, type RestartProblems, type Stop, unseenWarning } from "./pod";
import { ROUNDING, requestedResources, usage } from "./requests";
import { allowsNode, type NodeSelector } from "./selectors";

/** A member's current pod, and the pod that will replace it. */
export interface Replacement extends Stop {
  present: PodObject;
  next: PodObject;
}

/** Why a node cannot run a pod. */
interface NodeProblem {
  node: string;
  why: string;
  fix?: string;
}

/** The fields of a PersistentVolume that limit where it can be mounted. */
interface Reach {
  local?: object;
  nodeAffinity?: { required?: NodeSelector };
}

const NAMED_NODES = 3;

/** GKE sets the other two names on pods. They are profiles of the same scheduler, and only rank the nodes differently. */
const KUBE_SCHEDULER = ["default-scheduler", "gke.io/default-scheduler", "gke.io/optimize-utilization-scheduler"];

/** The nodes on which these members run; undefined if the user may not read nodes. */
export async function readOwnNodes(cluster: KubeCluster, stops: Stop[]): Promise<KubeObject[] | undefined> {
  const names = [...new Set(stops.flatMap(({ pod }) => pod.node ?? []))];
  const nodes = await ifAllowed(cluster, READ_NODES, () =>
    Promise.all(names.map((name) => cluster.ports.kube.get("v1", "Node", undefined, name))),
  );
  return nodes?.filter((node) => node !== undefined);
}

/** Whether the scheduler finds a node for each next pod, one after the other. */
export async function schedulingProblems(
  cluster: KubeCluster,
  replacements: Replacement[],
  ownNodes: KubeObject[] | undefined,
): Promise<RestartProblems> {
  const other = replacements
    .map(({ next }) => next.spec.schedulerName)
    .find((name) => name && !KUBE_SCHEDULER.includes(name));
  if (other)
    return {
      notes: [
        `the scheduler ${other} places the members by its own rules, so the update does not check whether a node can run a member's next pod`,
      ],
    };
  if (!ownNodes) return { warnings: [unseenWarning("nodes", "get and list nodes")] };
  const scheduler = new Scheduler(cluster);
  const problems: Prediction[] = [];
  for (const replacement of replacements.filter((each) => !canStay(each, ownNodes)))
    problems.push(...(await scheduler.place(replacement)));
  return { problems, warnings: [...scheduler.doubts], notes: [...scheduler.notes] };
}

class Scheduler {
  readonly notes = new Set<string>();
  readonly doubts = new Set<string>();
  /** The next pods that have been placed on a node. They replace the current pods of the same name. */
  private readonly placed: PodObject[] = [];

  private readonly nodePods: NodePods;
  private nodes: Promise<KubeObject[]> | undefined;

  constructor(private readonly cluster: KubeCluster) {
    this.nodePods = new NodePods(cluster.ports.kube);
  }

  async place(replacement: Replacement): Promise<Prediction[]> {
    const { present, next } = replacement;
    const { ports, spec } = this.cluster;
    this.nodes ??= ports.kube.list("v1", "Node", undefined);
    const [nodes, reach, neighbours] = await Promise.all([
      this.nodes,
      this.reachOfVolume(replacement),
      ports.kube.list("v1", "Pod", spec.namespace).then((pods) => this.othersAmong(pods, next)),
    ]);
    const isOwn = ({ metadata }: KubeObject): boolean => metadata.name === present.spec.nodeName;
    const volume = reach === "unknown" ? undefined : reach;
    const allowed = nodes.filter((node) => allowsNode(volume?.nodeAffinity?.required, node.metadata));
    const whyApart = apartRule(next, nodes, neighbours);
    const verdicts: NodeProblem[] = [];
    for (const node of [...allowed.filter(isOwn), ...allowed.filter((each) => !isOwn(each))]) {
      const verdict = whyClosed(next, node) ?? (await this.whyNoPlace(replacement, node, whyApart, neighbours));
      if (verdict) {
        verdicts.push(verdict);
        continue;
      }
      if (reach === "unknown" && !isOwn(node)) this.doubts.add(unseenWarning("nodes", "list persistentvolumes"));
      this.placed.push({ ...next, spec: { ...next.spec, nodeName: node.metadata.name } });
      return [];
    }
    const required = volume?.nodeAffinity?.required;
    const isPinned = volume?.local !== undefined || namesNodes(required, nodes);
    const hasOther = nodes.some((node) => !isOwn(node) && !whyClosed(next, node));
    const canAdd = !isPinned && possibleNodes(next.spec, required, nodes).some((node) => !whyApart(node));
    const problem = noNodeProblem(this.cluster, present.metadata.name, verdicts, { isPinned, hasOther, canAdd });
    if (!canAdd || !isAutoscaled(next.spec, nodes)) return [problem];
    if (reach === "unknown") this.doubts.add(unseenWarning("nodes", "list persistentvolumes"));
    this.notes.add(`${problem.rule}. An autoscaler manages nodes here, so the update counts on it to add one`);
    return [];
  }

  private async whyNoPlace(
    replacement: Replacement,
    node: KubeObject,
    whyApart: NodeRule,
    neighbours: PodObject[],
  ): Promise<NodeProblem | undefined> {
    const { present, next } = replacement;
    const { name } = node.metadata;
    const apart = whyApart(node);
    if (apart)
      return {
        node: name,
        why: apart,
        fix: "Relax that rule, or replace the member: see docs/zones.md (Move a member)",
      };
    if (name === present.spec.nodeName && !grows(replacement)) return undefined;
    const seesAll = await may(this.cluster, { group: "", resource: "pods", verb: "list" });
    const pods = seesAll ? this.othersAmong(await this.nodePods.on(name), next) : neighbours;
    const full = whyFull(
      next,
      node,
      pods.filter(({ spec }) => spec.nodeName === name),
    );
    if (!full && !seesAll) this.doubts.add(unseenWarning("nodes", "list the pods of all namespaces"));
    return full
      ? { node: name, why: full, fix: `Free up resources there, or lower ${keyName("resources.requests")}` }
      : undefined;
  }

  /** The pods that occupy a node at the time when `pod` is scheduled. */
  private othersAmong(listed: KubeObject[], pod: PodObject): PodObject[] {
    const isReplaced = ({ metadata: { name, namespace } }: KubeObject): boolean =>
      [pod, ...this.placed].some(({ metadata }) => metadata.name === name && metadata.namespace === namespace);
    const running = (listed as PodObject[]).filter(
      ({ spec, status }) => spec.nodeName && !["Succeeded", "Failed"].includes(status?.phase ?? ""),
    );
    return [...running.filter((each) => !isReplaced(each)), ...this.placed];
  }

  /** Where the member's volume can be mounted; undefined if it gets a new one. */
  private async reachOfVolume({ pod, keepsVolume }: Replacement): Promise<Reach | "unknown" | undefined> {
    const name = keepsVolume ? (await readClaim(this.cluster, pod.ordinal))?.spec?.volumeName : undefined;
    if (!name) return undefined;
    if (!(await may(this.cluster, LIST_VOLUMES))) return "unknown";
    const { kube } = this.cluster.ports;
    const [volume] = await kube.list("v1", "PersistentVolume", undefined, undefined, `metadata.name=${name}`);
    return volume?.spec as Reach | undefined;
  }
}

/** The usual case, which needs no list of nodes or pods: the next pod fits on the current pod's node. */
function canStay(replacement: Replacement, ownNodes: KubeObject[]): boolean {
  const { present, next } = replacement;
  const node = ownNodes.find(({ metadata }) => metadata.name === present.spec.nodeName);
  return node !== undefined && !hasPodAffinity(next.spec) && !grows(replacement) && !whyClosed(next, node);
}

function grows({ present, next }: Replacement): boolean {
  return requestedResources(next.spec).some((key) => usage(next.spec, key) > usage(present.spec, key) + ROUNDING);
}

function whyClosed({ spec }: PodObject, node: KubeObject): NodeProblem | undefined {
  const { name } = node.metadata;
  const lacking = Object.entries(spec.nodeSelector ?? {}).find(([key, value]) => node.metadata.labels?.[key] !== value);
  if (!isSelected(node, spec))
    return {
      node: name,
      why: `does not match the pod's ${lacking ? `nodeSelector, as it lacks the label ${lacking.join("=")}` : "node affinity"}`,
      fix: `Correct ${keyName("pod")}, or the node's labels`,
    };
  const taint = closedBy(node, spec);
  if (taint === "cordon") return { node: name, why: "is cordoned", fix: `Run \`kubectl uncordon ${name}\`` };
  const fix = `Remove the taint, or add it to ${keyName("pod.tolerations")}`;
  return taint && { node: name, why: `has the taint ${taint.key}:${taint.effect}`, fix };
}

/** `isPinned`: its volume is local. `hasOther`: another node is open to the pod. `canAdd`: a new node could take it. */
function noNodeProblem(
  { spec }: KubeCluster,
  member: string,
  verdicts: NodeProblem[],
  { isPinned, hasOther, canAdd }: Record<"isPinned" | "hasOther" | "canAdd", boolean>,
): Prediction {
  const named = verdicts.slice(0, NAMED_NODES).map(({ node, why }) => `node ${node} ${why}`);
  const more = verdicts.length - named.length;
  const reasons =
    [...named, ...(more > 0 ? [`${more} more cannot run it either`] : [])].join("; ") || "its volume allows none";
  const rule = `${member} would stay Pending after a restart: ${reasons}${isPinned && verdicts.length > 0 ? ", and its volume is there" : ""}`;
  // A replacement copies the data from another member.
  const move =
    spec.replicas > 1
      ? `To move the member to another node, set ${keyName("rollout.replace")} to ${member} in a separate update, which deletes its volume and copies the data from the other members`
      : "The only member of a cluster cannot move to another node";
  const other = isPinned ? hasOther && move : !canAdd && "A new node could not run it either";
  const fix = [verdicts[0]?.fix ?? "Add a node", other].filter(Boolean).join(". ");
  const problem = codedProblem("ETCD_POD_UNSCHEDULABLE", "name", spec.name, rule, fix);
  return canAdd ? { ...problem, skipIf: "an autoscaler adds a node for it" } : problem;
}
