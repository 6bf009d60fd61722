import { createHash } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../e2e/harness";
import type { Kube, ObjectSpec } from "../../e2e/harness/cluster/kube";
import { type Lab, repeat } from "../lab";
import { nodesRow } from "../report/goals";
import { MANY_NODES, USERS_ROUND_TRIP_MS } from "../settings";

const PREFIX = "bench-idle-";
const SIDE_BY_SIDE = 10;
const POLL_MS = 10_000;

/** The added nodes take no pods. That is the worst case: the note on crowded members searches all of them. */
export async function nodes(lab: Lab): Promise<void> {
  const stack = await lab.cluster();
  const { kube, environment } = stack.scenario;
  if (!environment.variables.PULUMI_ETCD_LOCAL_STATE)
    throw new Error("this part adds nodes, so it needs the local cluster");
  const previewAmong = async (count: number) => {
    await fillTo(kube, count);
    return repeat(lab.settings.runs, () => stack.preview(USERS_ROUND_TRIP_MS));
  };
  await removeAdded(kube);
  try {
    const few = await previewAmong(3);
    lab.record(nodesRow(await previewAmong(MANY_NODES), few));
  } finally {
    await removeAdded(kube);
  }
}

async function fillTo(kube: Kube, count: number): Promise<void> {
  const { length } = await kube.list("v1", "Node");
  const added = Array.from({ length: count - length }, (_, index) => idleNode(length + index));
  await inBatches(added, (node) => kube.apply(node));
  // Until the controller has given up on each node, its writes would take the CPU from the previews.
  const isGivenUp = ({ metadata, spec }) =>
    !metadata.name.startsWith(PREFIX) || spec.taints.some(({ key }) => key === "node.kubernetes.io/unreachable");
  await eventually("the added nodes to count as unreachable", 15 * 60_000, async () => {
    await sleep(POLL_MS);
    return (await kube.list("v1", "Node")).every(isGivenUp);
  });
}

async function removeAdded(kube: Kube): Promise<void> {
  const names = (await kube.list("v1", "Node")).map(({ metadata }) => metadata.name);
  await inBatches(
    names.filter((name) => name.startsWith(PREFIX)),
    (name) => kube.delete("v1", "Node", name),
  );
}

async function inBatches<T>(all: T[], act: (each: T) => Promise<unknown>): Promise<void> {
  for (let from = 0; from < all.length; from += SIDE_BY_SIDE)
    await Promise.all(all.slice(from, from + SIDE_BY_SIDE).map(act));
}

/** As large as a node of a cloud, most of which is the list of its images. */
function idleNode(index: number): ObjectSpec {
  const name = `${PREFIX}${index}`;
  const images = Array.from({ length: 50 }, (_, image) => {
    const path = `images.example.org/team/application-${image}`;
    return {
      names: [`${path}@sha256:${createHash("sha256").update(path).digest("hex")}`, `${path}:1.0.0`],
      sizeBytes: 1e8,
    };
  });
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name, labels: { "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": `bench-${index % 3}` } },
    spec: { taints: [{ key: "bench", effect: "NoSchedule" }] },
    status: { images },
  };
}
