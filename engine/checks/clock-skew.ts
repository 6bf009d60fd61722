import { type CodedProblem, codedProblem } from "../../config";
import { LONGEST_CLOCK_WAIT_MS } from "../certificates";
import { platformPorts } from "../cluster";
import type { Ports } from "../ports";

/** A larger clock skew is reported. */
const TOLERATED_MS = 30_000;

/** The difference between this machine's clock and that of the API server or of the hosts. */
export interface ClockSkew {
  /** Negative: this machine's clock is behind. */
  aheadMs: number;
  /** Message for the user. */
  text: string;
}

/** Compares the clocks. `undefined` if they agree, or if the cluster does not report its time. */
export async function clockSkew(ports: Ports): Promise<ClockSkew | undefined> {
  const { clock } = ports;
  const theirs = await platformPorts(ports).members.ping();
  if (theirs === undefined) return undefined;
  const aheadMs = clock.machine() - theirs;
  if (Math.abs(aheadMs) <= TOLERATED_MS) return undefined;
  const times = `${new Date(clock.machine()).toISOString()} here, ${new Date(theirs).toISOString()} there`;
  const effect =
    Math.abs(aheadMs) > LONGEST_CLOCK_WAIT_MS
      ? "this machine may consider the members' certificates expired or not valid yet, and then cannot connect to etcd"
      : "an update may have to wait that long for new certificates, and members may seem not to answer meanwhile";
  const text = `the clock of this machine is ${difference(aheadMs)} the cluster's (${times}): ${effect}. Correct this clock, or the cluster's if that is wrong`;
  return { aheadMs, text };
}

function difference(aheadMs: number): string {
  const seconds = Math.round(Math.abs(aheadMs) / 1000);
  return `${seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} minutes`} ${aheadMs > 0 ? "ahead of" : "behind"}`;
}

/**
 * Reports a problem if this machine's clock is far behind and the update issues certificates. A certificate is valid from
 * the moment it is issued. Until this machine's clock reaches that moment, it cannot connect to members that serve the
 * certificate.
 */
export function lateClockProblem({ aheadMs }: ClockSkew): CodedProblem | undefined {
  if (-aheadMs <= LONGEST_CLOCK_WAIT_MS) return undefined;
  const rule = `the update issues certificates, but the clock of this machine is ${difference(aheadMs)} the cluster's: this machine would consider the new certificates not valid yet, and the update would stop half-way`;
  const fix = "Correct the clock of this machine, then run the update again";
  return codedProblem("ETCD_CLOCK_SKEW", "tls", undefined, rule, fix);
}
