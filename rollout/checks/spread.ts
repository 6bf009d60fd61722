import type { KubeObject } from "../../manifests";
import type { KubeCluster } from "../cluster";
import type { LivePod } from "../ports";
import { mayReadNodes, takesMembers } from "../scheduling";

const ZONE = "topology.kubernetes.io/zone";

/** A node or a zone whose failure would end the quorum. */
interface Crowd {
  place: string;
  members: string[];
  /** How many members each place has. */
  counts: Map<string, number>;
}

/** Says if a majority of the members shares a node or a zone, although another one has room for one of them. */
export async function spreadNotes(cluster: KubeCluster, pods: LivePod[]): Promise<string[]> {
  const { ports, spec } = cluster;
  const placed = pods.filter(({ node }) => node !== undefined);
  if (spec.replicas < 3 || placed.length < spec.replicas) return [];
  if (!(await mayReadNodes(cluster))) return [];
  const names = [...new Set(placed.map(({ node }) => node!))];
  const used =
    names.length > 1 ? await Promise.all(names.map((name) => ports.kube.get("v1", "Node", undefined, name))) : [];
  const zoneOf = (node: KubeObject | undefined): string | undefined => node?.metadata.labels?.[ZONE];
  const onNode = crowdOf(placed, ({ node }) => node);
  const inZone = crowdOf(placed, ({ node }) => zoneOf(used.find((each) => each?.metadata.name === node)));
  // The list can be long, so it is read only now.
  if (!onNode && !inZone) return [];
  const nodes = (await ports.kube.list("v1", "Node", undefined)).filter((node) => takesMembers(node, spec.pod));
  return (
    noteOf(
      "node",
      onNode,
      nodes.map(({ metadata }) => metadata.name),
    ) ??
    noteOf(
      "zone",
      inZone,
      nodes.flatMap((node) => zoneOf(node) ?? []),
    ) ??
    []
  );
}

function crowdOf(pods: LivePod[], placeOf: (pod: LivePod) => string | undefined): Crowd | undefined {
  const counts = new Map<string, number>();
  for (const place of pods.flatMap((pod) => placeOf(pod) ?? [])) counts.set(place, (counts.get(place) ?? 0) + 1);
  const [place] = [...counts].find(([, count]) => 2 * count >= pods.length) ?? [];
  if (place === undefined) return undefined;
  return { place, members: pods.filter((pod) => placeOf(pod) === place).map(({ name }) => name), counts };
}

function noteOf(kind: "node" | "zone", crowd: Crowd | undefined, places: string[]): string[] | undefined {
  if (!crowd) return undefined;
  const { place, members, counts } = crowd;
  const other = places.find((each) => (counts.get(each) ?? 0) <= members.length - 2);
  if (other === undefined) return undefined;
  return [
    `${members.join(", ")} share the ${kind} ${place}: if it fails, the quorum is lost. The ${kind} ${other} could take one of them: see docs/zones.md`,
  ];
}
