import { hasKubernetes, type Observation } from "../../cluster";
import { dueSource, entryFor, isPastReturn, type RequestRule, type Review } from "../../requests";
import { refuseUsedRecovery } from "./lost-quorum";
import { restoreCase } from "./restore-case";
import { isUnderWay, membersWithVolumes } from "./restore-state";

const BOTH: Omit<RequestRule, "kind"> = {
  // It is never too early on hosts, because empty hosts get their files when the request is due.
  isTooEarly: ({ observation, review }) =>
    hasKubernetes(observation) && !observation.workload && !isPastReturn(review.ledger.restoring),
  caseOf: ({ observation, spec, review, request }) => restoreCase(observation, spec, review.ledger, request),
  mends: restores,
};

export const RESTORE: RequestRule = {
  ...BOTH,
  kind: "restore",
  /** `firstRestore` runs or refuses such a request. */
  isForCreation: async ({ request, review, observation }) =>
    !entryFor(review.ledger, request) || (await membersWithVolumes(observation.cluster)) === 0,
};

export const RECOVER: RequestRule = {
  ...BOTH,
  kind: "recover",
  assertUnused({ request, review: { ledger }, observation }) {
    if (entryFor(ledger, request)) refuseUsedRecovery(observation, request, ledger);
  },
};

/** Whether the update replaces the data of all members. */
export function restores({ due, ledger: { restoring } }: Review, observation: Observation): boolean {
  return dueSource({ due }) !== undefined || (restoring !== undefined && isUnderWay(observation, restoring));
}
