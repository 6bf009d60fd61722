import { FOREIGN_TEMPLATE } from "../../manifests";
import { type Cluster, isOnHosts } from "../cluster";
import type { LivePod } from "../ports";
import { isDown } from "./down";
import { CannotStart } from "./rollback";

/** Some settings of an installation end a member only after it has begun to serve. */
const WATCH_MS = 20_000;

/**
 * Throws `CannotStart` if a member crashes soon after its adoption. Watches after the first member, so that a fault reaches
 * no majority, and after the last one. Then the adoption is final, because later steps may change what the previous units
 * would have to trust.
 */
export async function watchAdopted(cluster: Cluster): Promise<void> {
  if (!isOnHosts(cluster)) return;
  const { clock, hosts, report } = cluster.ports;
  const pods = await cluster.pods();
  const names = survivors(cluster, pods).map(({ name }) => name);
  const isLast = pods.every(({ revision }) => revision !== FOREIGN_TEMPLATE);
  if (names.length === 0 || (names.length > 1 && !isLast)) return;
  report.progress?.(`watching ${names.join(", ")} on the new unit for ${WATCH_MS / 1000} s`);
  let serving: LivePod[] = [];
  for (const end = clock.monotonic() + WATCH_MS; clock.monotonic() < end;) {
    await clock.sleep(1000);
    await cluster.platform.keepAlive();
    serving = survivors(cluster, await cluster.pods()).filter(({ ready }) => ready);
  }
  if (isLast) await hosts.forgetPrevious(serving.map(({ name }) => name));
}

/** The members whose adoption is not final. Throws if one of them has crashed. */
function survivors(cluster: Cluster, pods: LivePod[]): LivePod[] {
  const adopted = pods.filter(({ adoption }) => adoption !== undefined);
  const crashed = adopted.filter((pod) => pod.adoption === "crashed" || isDown(pod));
  if (crashed.length === 0) return adopted;
  const failure = { kind: "crash", cause: "etcd has exited since its adoption" } as const;
  throw new CannotStart(
    cluster,
    crashed.map((pod) => ({ ...pod, failure: pod.failure ?? failure })),
  );
}
