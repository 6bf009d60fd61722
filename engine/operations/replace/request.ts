import { keyName, withoutToken } from "../../../config";
import { namedOrdinal } from "../../cluster";
import { type Asking, type Case, type RequestProblem, type RequestRule, unused } from "../../requests";
import { restores } from "../restore";
import { replacementCase } from "./replacement-plan";
import { downMembers } from "./replacement-problems";

export const REPLACE: RequestRule = {
  kind: "replace",
  isTooEarly: ({ observation, review }) => !observation.workload || review.ledger.restoring?.members === 0,
  caseOf: (asking) => ({ ...caseOf(asking), meant: meantMember(asking) }),
  mends: ({ due }) => due.replace !== undefined,
};

function caseOf(asking: Asking): Case {
  const { observation, spec, review } = asking;
  const { value } = asking.request;
  if (restores(review, observation)) return declined("this update restores the data of all members");
  // Members are added only after replacements, so this replacement would wait forever for the pod.
  if (!spec.hosts && namedOrdinal(spec, { token: value }) >= observation.workload!.replicas)
    return declined(`${withoutToken(value)} is not a member yet`);
  const found = replacementCase(observation, spec, value);
  const meant = meantMember(asking);
  return {
    ...found,
    async problem() {
      const problem = await found.problem();
      const isAboutHealth = problem?.code === "ETCD_QUORUM_AT_RISK" || problem?.code === "ETCD_DATA_CORRUPT";
      return meant !== undefined && isAboutHealth ? wrongMember(asking, meant, problem.rule) : problem;
    },
  };
}

function declined(rule: string): Case {
  const problem = async () => ({ rule, fix: "Check afterwards whether the member still needs it" });
  return { isBegun: false, isCalledFor: false, problem };
}

/** The member that the user probably meant, so that the advice does not repeat a name that is known to be wrong. */
function meantMember({ request, observation }: Asking): string | undefined {
  const { blamed, damaged, members } = observation;
  const named = withoutToken(request.value);
  // No pod is ready while the CORRUPT alarm is raised.
  if (blamed) return damaged === named ? undefined : damaged;
  const down = downMembers(observation);
  return !down.includes(named) && (down.length === 1 || members) ? down[0] : undefined;
}

function wrongMember({ request, observation, review }: Asking, meant: string, rule: string): RequestProblem {
  const named = withoutToken(request.value);
  const { value } = unused({ kind: "replace", value: meant }, review.ledger.entries);
  if (!observation.blamed)
    return {
      rule,
      fix: `${named} is healthy: if you mean the broken member, name ${value} instead`,
      isWrongMember: true,
    };
  return {
    rule: `the CORRUPT alarm is raised for ${meant}, not for ${named}`,
    fix: `To replace the damaged member, name ${value} in ${keyName("rollout.replace")}`,
    isWrongMember: true,
  };
}
