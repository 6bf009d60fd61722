import { X509Certificate } from "node:crypto";
import { codedProblem, keyName } from "../../config";
import { LONGEST_CLOCK_WAIT_MS } from "../certificates";
import { Refusal } from "../cluster";
import type { Ports } from "../ports";

/*
 * @pulumi/tls makes a certificate valid from this machine's current time. If that clock is ahead, members reject the
 * certificate until their own clocks catch up.
 */

interface Issued {
  /** PEM. In a preview, any other text stands for a certificate that the update issues. */
  news: (string | undefined)[];
  /** The certificates of the last update. */
  olds: (string | undefined)[];
  /** The config key that reissues them. Absent unless they come from `tls.ca`; the engine checks other certificates. */
  key?: "tls.rotate" | "tls.ca.generation" | undefined;
  dryRun: boolean | undefined;
}

/** Waits until new certificates are valid in the cluster. Throws `Refusal`, also in a preview, if that would take too long. */
export async function awaitValidity(
  { clock, report }: Pick<Ports, "clock" | "report">,
  { news, olds, key, dryRun }: Issued,
): Promise<void> {
  const fresh = news.flatMap((pem) => (pem && !olds.includes(pem) ? [pem] : []));
  if (fresh.length === 0) return;
  const aheadMs = clock.machine() - clock.now();
  const starts = fresh.map(startOf);
  if (key && starts.includes(0) && aheadMs > LONGEST_CLOCK_WAIT_MS) throw tooFarAhead(aheadMs);
  const start = Math.max(...starts);
  const waitMs = start - clock.now();
  if (key && waitMs > LONGEST_CLOCK_WAIT_MS) throw notValidYet(key, start);
  if (dryRun || waitMs <= 0 || waitMs > LONGEST_CLOCK_WAIT_MS) return;
  const seconds = Math.ceil(waitMs / 1000);
  report.progress?.(`waiting ${seconds} s until new certificates are valid: the clock of this machine may be ahead`);
  // The cluster reports its time in whole seconds.
  await clock.sleep(waitMs + 1000);
}

/** Returns 0 for anything but a certificate. Other checks report an invalid one. */
function startOf(pem: string): number {
  try {
    return new X509Certificate(pem).validFromDate.getTime();
  } catch {
    return 0;
  }
}

function tooFarAhead(aheadMs: number): Refusal {
  const rule = `the update issues certificates, but the clock of this machine is ${Math.round(aheadMs / 60_000)} minutes ahead of the cluster's, so members would refuse them`;
  const fix = "Correct this clock, or the cluster's if that is wrong, and run the update again";
  return new Refusal([codedProblem("ETCD_CLOCK_SKEW", "tls.ca", undefined, rule, fix)]);
}

function notValidYet(key: string, start: number): Refusal {
  const rule = `a new certificate is not valid before ${new Date(start).toISOString()}, because the clock of the machine that issued it was ahead of the cluster's`;
  const fix = `Correct that clock. Then give ${keyName(key)} a new value, or wait until that time`;
  return new Refusal([codedProblem("ETCD_CLOCK_SKEW", "tls.ca", undefined, rule, fix)]);
}
