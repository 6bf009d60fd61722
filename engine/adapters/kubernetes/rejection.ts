import type { ApiRejection } from "../../ports";

/** The status codes of the API server do not distinguish these, only its messages do. */
const RULES: [RegExp, ApiRejection["rule"]][] = [
  [/Too long: .*\d{6,} (bytes|characters)|request (entity|is) too large|message larger than max/i, "too-large"],
  [/does not support dry run/, "no-dry-run"],
  [/error looking up service account|no PriorityClass with name|RuntimeClass "[^"]*" not found/, "missing-object"],
  [/exceeded quota.*requested: \S*(cpu|memory)/, "compute-quota"],
  [/exceeded quota/, "other-quota"],
  [/minimum \S+ usage per/, "minimum"],
  [/failed quota|usage per (Container|Pod)|limit to request ratio/, "limits"],
  [/violates PodSecurity/, "pod-security"],
  [/against any security context constraint/, "openshift-scc"],
];

/** Reads the message of a refused request, or of an Event that quotes one. */
export function rejectionIn(message: string): ApiRejection {
  const text = message.replace(/^pods? "[^"]*" is (forbidden|invalid): /i, "").replace(/\s+/g, " ");
  return { text, rule: RULES.find(([pattern]) => pattern.test(text))?.[1] };
}
