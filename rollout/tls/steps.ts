/** Steps outside of a pass, for preview and record. */

import type { State } from "../action";
import type { PlanStep } from "../cluster";
import { beyond, subjectsIn, type Trust } from "../x509";

export const SERVE_STEP: PlanStep = {
  kind: "await-serving",
  effect: "none",
  text: "wait until every member serves its new certificates",
};

export const SWEEP_STEP: PlanStep = {
  kind: "delete-probes",
  effect: "none",
  text: "delete the throwaway certificate that an interrupted update left behind",
};

export const DROP_STEP: PlanStep = {
  kind: "delete-secrets",
  effect: "none",
  text: "delete the Secrets that an earlier update made and no member needs",
};

/** Note of a preview that cannot see the issuer's CA. */
export const UNKNOWN_CA =
  "whether the issuer's CA is new is not known until the update asks the issuer; if it is new, the members restart to trust it, and again to drop the old one";

export function askStep({ kind, name }: { kind: string; name: string }): PlanStep {
  return { kind: "ask-issuer", effect: "none", text: `ask ${kind} ${name} for its CA` };
}

/**
 * The changes of the trust bundle. The old and the new certificate of a renewed CA have the same subject, so the steps
 * say which one is meant.
 */
export function bundleSteps(state: Pick<State, "bundle" | "lacksBundle">, bundle: Trust): PlanStep[] {
  const live = state.lacksBundle ? undefined : state.bundle;
  const [before, after] = [subjectsIn(live), subjectsIn(bundle)];
  const added = beyond(bundle, live).map(
    ({ subject }) => `trust bundle: add ${subject}${before.includes(subject) ? " (new certificate)" : ""}`,
  );
  const gone = beyond(live, bundle);
  const dropped = gone.map((ca) => {
    const { subject, validUntil = 0 } = ca;
    const hasOther = after.includes(subject) || gone.some((other) => other !== ca && other.subject === subject);
    return `trust bundle: drop ${subject}${hasOther ? ` (old certificate, valid until ${day(validUntil)})` : ""}`;
  });
  return [...added, ...dropped].map((text) => ({ kind: "trust-bundle", effect: "none", text }));
}

function day(at: number): string {
  return new Date(at).toISOString().slice(0, 10);
}

/** Only for GitOps: an update waits without a step. */
export const ISSUED_STEP: PlanStep = {
  kind: "await-certificates",
  effect: "none",
  text: "wait until every Certificate is Ready",
};
