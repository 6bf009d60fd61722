import { classify } from "../../config";
import { finalStage, withHeldServer } from "../../manifests";
import { type Action, hasTlsMembers, renderingOf, type State, type Update, type UpdateRequest } from "../action";
import { takeSafetySnapshot } from "../operations/snapshot";
import type { RollingRestart } from "../plan";
import { currentStage } from "../repair";
import {
  afterPlan,
  notesWithoutLeader,
  offeredDefaults,
  type Plan,
  planRestarts,
  type Rendering,
  restarts,
  rollMembers,
} from "../restarts";
import { casNotIn, revisionOf, type Trust } from "../x509";
import { admitsAlready, admittingBoth } from "./admission";
import { restoreOldServerCert } from "./deleted-held";
import { copyOldServerCert, mustHold, servesOldServerCert } from "./held-server";
import { copyLeaves } from "./leaves";
import { mountsFor, mountsSpecSecrets, runsTemplate, trustsAlready } from "./mounts";
import { withPurposes } from "./purposes";
import { afterVersion, beforeVersion } from "./version";

interface RestartWork {
  plan: Plan;
  rendering: Rendering;
  /** Whether the plan's last template is the one that Pulumi also applies. */
  isFinal?: boolean;
}

/** Restarts the members according to a plan. */
const restartMembers: Action<RestartWork> = {
  sharesReads: true,
  readOnly: "plan",

  async plan(planning, { plan, rendering }) {
    const { observation, hasOtherLeader } = await planning.look();
    const { notes, leaderNote } = plan;
    const after = { observation: afterPlan(observation, plan, rendering) };
    return {
      steps: withPurposes(plan, { observation, rendering, previous: planning.previous }),
      place: "rolling-restart",
      ...(hasOtherLeader ? { notes: notesWithoutLeader(plan) } : { notes, leaderNote }),
      ...(restarts(plan)
        ? { after: { ...after, answers: true }, health: { restarts: true }, kind: "template" }
        : { after }),
    };
  },

  async run(running, { plan, rendering, isFinal = false }) {
    const { observation } = await running.look();
    const cluster = observation.cluster.withSpec(rendering.spec);
    await rollMembers({ ...observation, cluster }, rendering, plan, running.journal, isFinal, running.previous);
  },
};

/**
 * Restarts members so that they load the trust bundle, without changing their stage. Members that already trust the CAs
 * are not restarted, unless they have to mount different Secrets before the CA of their certificates is dropped.
 */
export async function rollToTrustBundle(update: Update, bundle: Trust, finalCas: Trust): Promise<void> {
  const { observation } = await update.look();
  if (!hasTlsMembers(observation)) return;
  const { owner } = update.request;
  const { spec } = observation.cluster;
  const mounts = await mountsFor(observation, bundle);
  const mustMove = casNotIn(bundle, finalCas).length > 0 && mounts.asWanted && !mountsSpecSecrets(observation);
  const holds = await update.do(mustHold, finalCas);
  const isInPlace = !mustMove && (!holds || (servesOldServerCert(observation) && runsTemplate(observation)));
  if (isInPlace && admitsAlready(observation) && (await trustsAlready(observation, bundle, finalCas))) return;
  await update.do(restoreOldServerCert);
  if (holds && !servesOldServerCert(observation)) await update.do(copyOldServerCert);
  const tls = mounts.tls && admittingBoth(holds ? withHeldServer(spec, mounts.tls) : mounts.tls, spec);
  const offered = offeredDefaults(observation);
  const rendering = { spec, owner, offered, trustRevision: revisionOf(bundle), ...(tls && { tls }) };
  const plan = planRestarts(observation, rendering, currentStage(observation), "trust-new-ca");
  if (plan.steps.length > 0 && mounts.change) await update.do(copyLeaves);
  await rollEarly(update, { plan, rendering });
}

/** Restarts members that could not mount the spec's Secrets earlier. */
export async function rollToNewSecrets(update: Update): Promise<void> {
  const state = await update.look();
  const { observation } = state;
  const rendering = renderingOf({ ...update.request, spec: observation.cluster.spec }, state, true);
  const plan = planRestarts(observation, rendering, finalStage(update.request.spec), "mount-new-secrets");
  await rollEarly(update, { plan, rendering });
}

/**
 * Restarts members ahead of `rollToConfig`, normally on the etcd release that they already run. After a reverted
 * upgrade they run a different release than the spec's, so the cluster must be prepared for it before the first
 * restart.
 */
async function rollEarly(update: Update, { plan, rendering }: RestartWork): Promise<void> {
  if (restarts(plan)) await takeSafetySnapshot(update);
  const isWanted = rendering.spec.version === update.request.spec.version;
  if (plan.steps.length > 0 && isWanted) await update.do(beforeVersion, plan);
  await update.do(restartMembers, { plan, rendering });
}

/** The last rolling restarts of an update. `drops` says whether members stop trusting a CA. */
export async function rollToConfig(update: Update, drops: boolean): Promise<void> {
  const { plan, rendering } = planFinal(update.request, await update.look(), drops ? "drop-old-ca" : undefined);
  if (restarts(plan) && (drops || changesTlsOrVersion(update))) await takeSafetySnapshot(update);
  const left = await update.do(beforeVersion, plan);
  await update.do(restartMembers, { plan, rendering, isFinal: true });
  await update.do(afterVersion, left);
}

/** Ignores changes to the trusted CAs, which come earlier in the update. */
function changesTlsOrVersion({ previous, request: { spec } }: Update): boolean {
  const { kind } = classify(previous, spec);
  return ["add", "remove", "reissue", "rotate"].includes(kind) || previous?.version !== spec.version;
}

/** Plans the restarts that remain until every member runs the spec's template. */
export function planFinal(request: UpdateRequest, state: State, reason?: RollingRestart["reason"]): RestartWork {
  const rendering = renderingOf(request, state);
  return { rendering, plan: planRestarts(state.observation, rendering, finalStage(request.spec), reason) };
}
