import { type EtcdSpec, memberName, recoveryClaimNames, withoutToken } from "../../config";
import type { LiveWorkload } from "../ports";
import { type Ledger, type Restore, withEarlier } from "./ledger";
import { dataRequest } from "./request";

/** Annotations in which releases without a ledger keep the last requests, and an unfinished restore. */
const RESTORED = "pulumi-etcd/restored";
const RESTORING = "pulumi-etcd/restoring";
const REPLACED = "pulumi-etcd/replaced";

interface AnnotatedRestore extends Pick<Restore, "token" | "members"> {
  phase: "begun" | "copied" | "emptied" | "written";
}

/** The ledger with what these annotations say. */
export function withAnnotations(ledger: Ledger, spec: EtcdSpec, workload: LiveWorkload | undefined): Ledger {
  const { [RESTORED]: restored, [RESTORING]: restoring, [REPLACED]: replaced } = workload?.annotations ?? {};
  const known = withEarlier(ledger, [
    ...(restored === undefined ? [] : [dataRequest(restored)]),
    ...(replaced === undefined ? [] : [{ kind: "replace", value: replaced } as const]),
  ]);
  if (restoring === undefined || ledger.restoring) return known;
  return { ...known, restoring: restoreOf(spec, JSON.parse(restoring) as AnnotatedRestore) };
}

function restoreOf(spec: EtcdSpec, { token, members, phase }: AnnotatedRestore): Restore {
  if (phase === "begun") return { token, members, phase: "stopped" };
  // The copy of the first member's data has had no trial: no image has opened it.
  const copy = { claim: recoveryClaimNames(spec)[0], revision: "0", image: "" };
  const staged = withoutToken(token) === memberName(spec, 0) ? copy : undefined;
  return { token, members, staged, phase: phase === "written" ? phase : "emptied" };
}
