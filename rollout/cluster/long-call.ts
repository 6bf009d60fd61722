import type { Cluster } from "./cluster";
import { FatalError } from "./wait";

/** Waits for a call to etcd that can take minutes, and renews the Lease meanwhile. */
export async function untilAnswered(cluster: Cluster, call: Promise<void>): Promise<void> {
  let isOpen = true;
  const ended = call.finally(() => {
    isOpen = false;
  });
  // Its failure is thrown below.
  ended.catch(() => {});
  while (isOpen) {
    await cluster.pods().catch((error: Error) => {
      if (error instanceof FatalError) throw error;
    });
    await cluster.ports.clock.sleep(250);
  }
  return ended;
}
