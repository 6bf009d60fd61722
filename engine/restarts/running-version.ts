import { type EtcdSpec, minorOf, versionInTag } from "../../config";
import { type Cluster, observe } from "../cluster";
import type { KubePorts } from "../ports";
import { imageOf } from "./running-release";
import { readVersions } from "./versions";

/**
 * The etcd version in the images of a cluster on Kubernetes; undefined if there is no cluster. The template's version
 * wins, so that an interrupted upgrade continues, unless all serving members run a different version.
 */
export async function deployedVersion(
  { kube }: KubePorts,
  place: Pick<EtcdSpec, "name" | "namespace" | "workload">,
): Promise<string | undefined> {
  const workload = await kube.workload(place as EtcdSpec);
  if (!workload) return undefined;
  const ready = (await kube.pods(place as EtcdSpec)).filter((pod) => pod.ready);
  const pods = await Promise.all(ready.map(({ name }) => kube.get("v1", "Pod", place.namespace, name)));
  const serving = pods.flatMap((pod) => {
    const { containers = [] } = (pod?.spec ?? {}) as { containers?: { name: string; image?: string }[] };
    // A service mesh may put its own container first.
    return versionInTag(containers.find(({ name }) => name === "etcd")?.image) ?? [];
  });
  const wanted = versionInTag(imageOf(workload));
  return serving.find((version) => version === wanted) ?? serving[0] ?? wanted;
}

/** The spec's version, unless all members that answer run a different minor release. On hosts, the binary sets that. */
export async function reportedVersion(asked: Cluster): Promise<string> {
  const { version } = asked.spec;
  const { cluster, pods } = await observe(asked);
  const running = (await readVersions(cluster, pods)).members.map(({ server }) => server);
  return running.some((each) => minorOf(each) === minorOf(version)) ? version : (running[0] ?? version);
}
