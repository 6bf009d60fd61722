import { ANY_FAILURE, tolerate } from "../ports";
import type { Cluster } from "./cluster";
import { early } from "./wait";

/** Waits for a call that can take minutes, and keeps renewing the Lease. `doing`: the progress text for the user. */
export async function untilAnswered<T>(cluster: Cluster, call: Promise<T>, doing?: string): Promise<T> {
  const { clock, report } = cluster.ports;
  const start = clock.monotonic();
  let shown = 0;
  let isOpen = true;
  const ended = early(
    call.finally(() => {
      isOpen = false;
    }),
  );
  while (isOpen) {
    const pause = cluster.platform
      .keepAlive()
      .catch(tolerate(...ANY_FAILURE))
      .then(() => (isOpen ? clock.sleep(250) : undefined));
    await Promise.race([pause, ended]);
    const seconds = 10 * Math.floor((clock.monotonic() - start) / 10_000);
    if (doing && seconds > shown) report.progress?.(`${doing} (${seconds} s)`);
    shown = seconds;
  }
  return ended;
}
