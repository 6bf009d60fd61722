import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { type LivePod, tolerate } from "../ports";
import { mayReadNodes, takesMembers, UNREAD } from "../scheduling";

const ZONE = "topology.kubernetes.io/zone";

/** A node or zone whose failure would lose the quorum. */
interface FailureDomain {
  place: string;
  members: string[];
  /** The number of members on each node or in each zone. */
  counts: Map<string, number>;
}

/** Notes if a majority of the members shares a node or zone, although another one could take one of them. */
export async function spreadNotes(cluster: KubeCluster, pods: LivePod[]): Promise<string[]> {
  // A note is not worth a failed preview.
  return (await findNotes(cluster, pods).catch(tolerate(...UNREAD))) ?? [];
}

async function findNotes(cluster: KubeCluster, pods: LivePod[]): Promise<string[]> {
  const { ports, spec } = cluster;
  const placed = pods.filter(({ node }) => node !== undefined);
  if (spec.replicas < 3 || placed.length < spec.replicas) return [];
  if (!(await mayReadNodes(cluster))) return [];
  const names = [...new Set(placed.map(({ node }) => node!))];
  const used =
    names.length > 1 ? await Promise.all(names.map((name) => ports.kube.get("v1", "Node", undefined, name))) : [];
  const onNode = criticalDomainOf(placed, ({ node }) => node);
  const inZone = criticalDomainOf(placed, ({ node }) => zoneOf(used.find((each) => each?.metadata.name === node)));
  return (await noteOf(cluster, "node", onNode)) ?? (await noteOf(cluster, "zone", inZone)) ?? [];
}

function zoneOf(node: KubeObject | undefined): string | undefined {
  return node?.metadata.labels?.[ZONE];
}

function criticalDomainOf(pods: LivePod[], placeOf: (pod: LivePod) => string | undefined): FailureDomain | undefined {
  const counts = new Map<string, number>();
  for (const place of pods.flatMap((pod) => placeOf(pod) ?? [])) counts.set(place, (counts.get(place) ?? 0) + 1);
  const [place] = [...counts].find(([, count]) => 2 * count >= pods.length) ?? [];
  if (place === undefined) return undefined;
  return { place, members: pods.filter((pod) => placeOf(pod) === place).map(({ name }) => name), counts };
}

async function noteOf(
  { ports, spec }: KubeCluster,
  kind: "node" | "zone",
  failureDomain: FailureDomain | undefined,
): Promise<string[] | undefined> {
  if (!failureDomain) return undefined;
  const { place, members, counts } = failureDomain;
  const full = [...counts].filter(([, count]) => count > members.length - 2).map(([each]) => each);
  const placeOf = (node: KubeObject): string | undefined => (kind === "zone" ? zoneOf(node) : node.metadata.name);
  const hasSpace = (node: KubeObject): boolean =>
    ![undefined, ...full].includes(placeOf(node)) && takesMembers(node, spec.pod);
  // This runs in every preview, and the list can be long, so let the API server filter it, and stop at the first match.
  const labels = [
    ...Object.entries(spec.pod?.nodeSelector ?? {}).map(([key, value]) => `${key}=${value}`),
    ...(kind === "zone" ? [ZONE, `${ZONE} notin (${full.join()})`] : []),
  ];
  const node = (await ports.kube.list("v1", "Node", undefined, labels.join(), undefined, hasSpace)).find(hasSpace);
  if (!node) return undefined;
  const other = placeOf(node);
  return [
    `${members.join(", ")} share the ${kind} ${place}: if it fails, the quorum is lost. The ${kind} ${other} could take one of them: see docs/zones.md`,
  ];
}
