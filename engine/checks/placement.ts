import { keyName } from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { type LivePod, tolerate } from "../ports";
import { mayReadNodes, takesMembers, UNREAD } from "../scheduling";

interface Constraint {
  topologyKey?: string;
  maxSkew?: number | string;
  whenUnsatisfiable?: string;
}

/** Warns if the scheduler would leave a member's next pod Pending. It does not refuse, because nodes may still be added. */
export async function placementWarnings(cluster: KubeCluster, pods: LivePod[]): Promise<string[]> {
  const { pod = {} } = cluster.spec;
  // A custom scheduler or a RuntimeClass adds rules that the config does not show.
  if (pod.spec?.schedulerName || pod.spec?.runtimeClassName) return [];
  const all = (pod.topologySpreadConstraints ?? []) as Constraint[];
  const hard = all.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule");
  if ((hard.length === 0 && !pod.nodeSelector && !pod.affinity?.nodeAffinity) || !(await mayReadNodes(cluster)))
    return [];
  const nodes = await cluster.ports.kube.list("v1", "Node", undefined).catch(tolerate(...UNREAD));
  if (!nodes) return [];
  const usable = nodes.filter((node) => takesMembers(node, pod));
  if (usable.length === 0)
    return [
      `no node can currently run a member, so the next pod would stay Pending. Check ${keyName("pod.nodeSelector")}, .affinity and .tolerations`,
    ];
  const used = pods.flatMap(({ node }) => nodes.find(({ metadata }) => metadata.name === node) ?? []);
  return hard.flatMap((constraint) => skewWarnings(constraint, usable, used));
}

/** `used`: the node of each member. */
function skewWarnings(
  { topologyKey = "", maxSkew = 1 }: Constraint,
  usable: KubeObject[],
  used: KubeObject[],
): string[] {
  const placesOf = (nodes: KubeObject[]): string[] =>
    nodes.flatMap(({ metadata }) => metadata.labels?.[topologyKey] ?? []);
  const key = keyName("pod.topologySpreadConstraints");
  const counts = placesOf(usable).map((place) => placesOf(used).filter((each) => each === place).length);
  if (counts.length === 0)
    return [`${key}: no node has the label ${topologyKey}, so the next pod would stay Pending. Correct topologyKey`];
  if (Math.max(...counts) - Math.min(...counts) <= Number(maxSkew)) return [];
  return [
    `${key}: the members are not yet spread over ${topologyKey}, so one whose volume cannot move stays Pending when it restarts. Use ScheduleAnyway until they are: see docs/zones.md (Move a member)`,
  ];
}
