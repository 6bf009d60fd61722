import { holdsUntil, type LeafTerm, moment, type TrustExpiry, trustExpiryNote } from "./trust-expiry";

/* The last line of an update: when the next one is due. */

const NEVER = "The cluster has no certificates that would need another update.";

export function dueSentence(leaves: LeafTerm[], now: number): string | undefined {
  if (leaves.length === 0) return NEVER;
  // An update does not help an application that it does not restart.
  const horizon = holdsUntil(leaves.filter(({ loaded }) => !loaded?.isUndeclared));
  const note = trustExpiryNote(leaves, now);
  const more = note?.needsMore && `${note.text.replace(/^./, (first) => first.toUpperCase())}.`;
  return [horizon && deadline(horizon, now), more].filter(Boolean).join(" ") || undefined;
}

function deadline({ at, from = 0 }: TrustExpiry, now: number): string {
  if (at <= now) return "The next update is due now, and its preview says why.";
  return `The next update is due ${from > now ? `between ${moment(from)} and` : "before"} ${moment(at)}.`;
}
