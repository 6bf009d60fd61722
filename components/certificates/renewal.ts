import * as pulumi from "@pulumi/pulumi";
import { type CaSpec, hoursOf, wrapWarning } from "../../config";

const HOUR_MS = 3_600_000;

/** A renewal is announced at most this long before it is possible, in hours. */
const AHEAD_HOURS = 30 * 24;

type Lifetime = Pick<CaSpec, "duration" | "renewBefore">;

/**
 * A warning about a certificate that only an update renews; undefined if the renewal is far away. If the renewal is
 * possible now, the same preview shows it as a replacement.
 */
export function renewalNotice(what: string, endsAt: string, lifetime: Lifetime, now: number): string | undefined {
  const end = Date.parse(endsAt);
  const renewHours = hoursOf(lifetime.renewBefore);
  const from = end - renewHours * HOUR_MS;
  // A certificate that is valid for hours or days needs no warning at the begin of its life.
  const ahead = Math.min(AHEAD_HOURS, (hoursOf(lifetime.duration) - renewHours) / 2);
  if (from - now > ahead * HOUR_MS || now >= end) return undefined;
  const day = (time: number) => new Date(time).toISOString().slice(0, 10);
  return `${what} expires on ${day(end)}. Only an update renews it: run one between ${day(from)} and ${day(end)}`;
}

/** Logs the warning in previews and updates, for the certificate's resource. */
export function announceRenewal(
  resource: pulumi.Resource & { validityEndTime: pulumi.Output<string> },
  what: string,
  lifetime: pulumi.Input<Lifetime>,
): void {
  pulumi.all([resource.validityEndTime, lifetime]).apply(([endsAt, known]) => {
    const notice = endsAt && renewalNotice(what, endsAt, known, Date.now());
    if (notice) void pulumi.log.warn(wrapWarning(notice), resource);
  });
}
