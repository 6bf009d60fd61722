import { withoutToken } from "../../../config";
import { namedOrdinal } from "../../cluster";
import type { Asking, Case, RequestRule } from "../../requests";
import { restores } from "../restore";
import { replacementCase } from "./replacement-plan";
import { downMembers } from "./replacement-problems";

export const REPLACE: RequestRule = {
  kind: "replace",
  isTooEarly: ({ observation, review }) => !observation.workload || review.ledger.restoring?.members === 0,
  caseOf: (asking) => ({ ...caseOf(asking), meant: meantMember(asking) }),
  mends: ({ due }) => due.replace !== undefined,
};

function caseOf({ request: { value }, observation, spec, review }: Asking): Case {
  if (restores(review, observation)) return declined("this update restores the data of all members");
  // Members are added after a replacement, which would wait for this one's pod for ever.
  if (!spec.hosts && namedOrdinal(spec, { token: value }) >= observation.workload!.replicas)
    return declined(`${withoutToken(value)} is not a member yet`);
  return replacementCase(observation, spec, value);
}

function declined(rule: string): Case {
  const obstacle = async () => ({ rule, fix: "See afterwards whether the member still needs it" });
  return { isBegun: false, isCalledFor: false, obstacle };
}

/** Advice must not repeat a name that is known to be the wrong one. */
function meantMember({ request, observation }: Asking): string | undefined {
  const [down, ...others] = downMembers(observation);
  return others.length === 0 && down !== withoutToken(request.value) ? down : undefined;
}
