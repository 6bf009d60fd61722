import { maintainsUsers } from "../../config";
import type { KubeAction, Planning } from "../action";
import { hasKubernetes, isOnKubernetes, Refusal } from "../cluster";
import { removeAccess } from "../operations/remove-access";
import type { Lockout, PlanStep } from "../plan";
import { expected } from "../ports";
import {
  findTokenLoss,
  forgetRenewed,
  planAccounts,
  readStaleTokens,
  renewTokens,
  signInStep,
  stepsAfter,
} from "../users";

/** What an update does for the workloads in `tls.clients[].restart` that sign in with a password. */
export interface TokenWork {
  /** Workloads whose tokens the update's steps invalidate. */
  hit: string[];
  /** Workloads that restart after the last step. Any whose token a user change would invalidate again wait for it. */
  restart: string[];
  /** Workloads that the plan already restarts late enough, to load new certificates or a new password. */
  served: string[];
  /** Those of them whose last restart is for a password. */
  byPassword: string[];
}

interface TokenPlan {
  lockout: Lockout | undefined;
  work: TokenWork;
}

/** Finds the tokens that the plan so far invalidates. `later` has the steps of the Authentication resource. */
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
  const lastRestart = (ref: string): number =>
    steps.findLastIndex((step) => step.kind === "restart-application" && step.application === ref);
  const served = stale.filter((ref) => lastRestart(ref) > steps.findLastIndex((step) => hitBy(step).includes(ref)));
  const removals = planning.partsOf(removeAccess).flatMap((part) => part.steps ?? []);
  const byPassword = served.filter((ref) => removals.includes(steps[lastRestart(ref)]!));
  return { lockout, work: { hit, restart: stale.filter((ref) => !served.includes(ref)), served, byPassword } };
}

/** The steps that the Authentication resource will take after the plan so far. That resource reports its own problems. */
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

/** The last action of an update. Its input comes from `planTokens`, which needs the plans of all other actions. */
export const restartForTokens: KubeAction<TokenWork> = {
  needsKubernetes: true,
  keepsState: true,
  readOnly: "skip",

  plan: async (_, { restart }) => ({ steps: restart.map(signInStep) }),

  async run({ cluster, journal }, { restart, served, byPassword }) {
    // A restart that was planned for another reason may have turned out to be unnecessary.
    const left = await forgetRenewed(cluster, served, byPassword);
    await renewTokens(cluster, [...left, ...restart], (step) => journal.note(step, "UpdateDatabase"));
  },
};

function stepsOf({ parts }: Planning): PlanStep[] {
  return parts.flatMap(({ steps = [] }) => steps);
}
