import { type EtcdSpec, same } from "../../config";

/** What a driver stores of an update. Each stores only the fields that it has. */
export interface Asked {
  spec?: EtcdSpec | undefined;
  /** The final trust bundle on Kubernetes, or the CAs on hosts. */
  settled?: unknown;
  ca?: unknown;
  /** The certificates that cert-manager does not issue, or their fingerprints. */
  leaves?: unknown;
  applications?: unknown;
  discarded?: unknown;
  rootPassword?: unknown;
  /** For a part that follows the second half, which has work whenever that has run. */
  rolloutCompletedAt?: unknown;
  /** The steps that a preview has found. */
  plan?: unknown[] | undefined;
}

/** Whether an update changes the cluster or its config. Otherwise it only looks for drift and for near outages. */
export function hasWork(last: Asked, next: Asked): boolean {
  return (next.plan ?? []).length > 0 || !same(compared(last), compared(next));
}

function compared(asked: Asked): unknown[] {
  const { spec, settled, ca, leaves, applications, discarded, rootPassword, rolloutCompletedAt } = asked;
  return [spec, spec?.hosts ? ca : settled, leaves, applications, discarded, rootPassword, rolloutCompletedAt];
}
