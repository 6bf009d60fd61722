import type { Cluster } from "../cluster";
import { certificatesOf } from "../x509";

/** If this machine's clock is further behind, an update that issues certificates is refused. */
export const LONGEST_CLOCK_WAIT_MS = 5 * 60_000;

/** The TLS library rejects a certificate that is not valid yet by this machine's clock, so members would seem silent. */
export async function awaitOwnClock(cluster: Cluster, certificate: string): Promise<void> {
  const [leaf] = certificatesOf(certificate);
  const leftMs = (): number => (leaf ? leaf.validFromDate.getTime() - cluster.ports.clock.machine() : 0);
  if (leftMs() <= 0 || leftMs() > LONGEST_CLOCK_WAIT_MS) return;
  const look = async (): Promise<{ done: undefined } | string> => {
    // The Lease is renewed only when a call is made.
    await cluster.workload();
    if (leftMs() <= 0) return { done: undefined };
    return `the clock of this machine is behind the issuer's, and needs ${Math.ceil(leftMs() / 1000)} s more`;
  };
  await cluster.wait("ETCD_CLOCK_SKEW", "a new certificate to become valid here", look, {
    deadlineMs: leftMs() + 10_000,
    intervalMs: 1000,
  });
}
