import { maintainsUsers } from "../../config";
import type { KubeAction, Planning } from "../action";
import { hasKubernetes, isOnKubernetes, Refusal } from "../cluster";
import type { Lockout, PlanStep } from "../plan";
import { expected } from "../ports";
import {
  findTokenLoss,
  forgetStaleTokens,
  planAccounts,
  readStaleTokens,
  renewTokens,
  signInStep,
  stepsAfter,
} from "../users";

/** What an update does for the workloads of `tls.clients[].restart` that sign in with a password. */
export interface TokenWork {
  /** Those whose tokens its steps invalidate. */
  hit: string[];
  /** Those that restart after its last step. Any that a change of the users would hit again waits for that. */
  restart: string[];
  /** Those whose restart for new certificates comes late enough. */
  served: string[];
}

interface TokenPlan {
  lockout: Lockout | undefined;
  work: TokenWork;
}

/** Judges the plan so far. `later`: the steps of the resource of the users. */
export async function planTokens(planning: Planning, later: PlanStep[] = []): Promise<TokenPlan> {
  const { cluster, previous } = planning;
  const steps = stepsOf(planning);
  const { observation } = await planning.live();
  const [{ lockout, hitBy }, earlier] = await Promise.all([
    findTokenLoss(observation, { spec: cluster.spec, previous }, [...steps, ...later]),
    isOnKubernetes(cluster) && observation.workload ? readStaleTokens(cluster) : [],
  ]);
  const hit = [...new Set(steps.flatMap(hitBy))];
  const waiting = later.flatMap(hitBy);
  const stale = [...new Set([...earlier, ...hit])].filter((ref) => !waiting.includes(ref)).sort();
  const isServed = (ref: string): boolean =>
    steps.findLastIndex((step) => step.kind === "restart-application" && step.application === ref) >
    steps.findLastIndex((step) => hitBy(step).includes(ref));
  return { lockout, work: { hit, restart: stale.filter((ref) => !isServed(ref)), served: stale.filter(isServed) } };
}

/** What the resource of the users will do after the plan so far. It reports its own problems. */
export async function comingUserSteps(planning: Planning): Promise<PlanStep[]> {
  const { spec } = planning.cluster;
  const { observation } = await planning.live();
  if (!maintainsUsers(spec) || !hasKubernetes(observation) || !observation.members) return [];
  try {
    const { steps } = await planAccounts(
      observation.cluster.ports,
      spec,
      { spec: planning.previous },
      "as far as known",
    );
    return stepsAfter(stepsOf(planning), steps);
  } catch (error) {
    if (!(error instanceof Refusal)) expected(error, "no-answer");
    return [];
  }
}

/** The last action of an update. Its input is from `planTokens`, which needs the plan of all others. */
export const restartForTokens: KubeAction<TokenWork> = {
  needsKubernetes: true,
  keepsState: true,
  readOnly: "skip",

  plan: async (_, { restart }) => ({ steps: restart.map(signInStep) }),

  async run({ cluster, journal }, { restart, served }) {
    await forgetStaleTokens(cluster, served);
    await renewTokens(cluster, restart, (step) => journal.note(step, "UpdateDatabase"));
  },
};

function stepsOf({ parts }: Planning): PlanStep[] {
  return parts.flatMap(({ steps = [] }) => steps);
}
