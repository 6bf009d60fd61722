import { isDeepStrictEqual } from "node:util";
import { describeProblem, type EtcdSpec, maintainsUsers } from "../../../config";
import { type KubeAction, type Planned, type Planning, type Running, restartingAll, type Update } from "../../action";
import { CALL_DEADLINE_MS, FatalError, type KubeObservation, refuse } from "../../cluster";
import { type AccountChange, type Accounts, type KubePorts, tolerate } from "../../ports";
import {
  accountStep,
  changeAccount,
  endingWatches,
  findRemovals,
  type Moment,
  outlivedByWatches,
  readersOf,
  readsLess,
  rememberDeleted,
  restartForPassword,
  signInStep,
  stepsAfter,
  stillUsedProblems,
} from "../../users";

export interface Removal {
  moment: Moment;
  /** The config whose users count as the old ones. Default: that of the last update. */
  previous?: EtcdSpec | undefined;
}

/**
 * Deletes users, narrows permissions and replaces passwords. If open watches would outlive that, the next rolling restart
 * includes every member, even with an unchanged template.
 */
export const removeAccess: KubeAction<Removal> = {
  needsKubernetes: true,
  sharesReads: true,
  keepsState: true,
  readOnly: planFromConfig,

  async plan(planning, removal) {
    const observation = await membersWithUsers(planning);
    if (!observation) return {};
    const found = await readRemovals(planning, observation, removal).catch(tolerate("no-answer"));
    if (!found) return planFromConfig(planning, removal);
    const earlier = planning.parts.flatMap(({ steps = [] }) => steps);
    const steps = stepsAfter(earlier, found.changes);
    const changes = found.changes.filter((each) => steps.some((step) => isDeepStrictEqual(step, accountStep(each))));
    refuse(await stillUsedProblems(planning.cluster, removal.previous ?? planning.previous, deletedBy(changes), true));
    const restarts = (await readersOf(planning.cluster, changes)).map(({ ref }) => signInStep(ref));
    const ends = outlivedByWatches(found.live, changes);
    return { steps: [...steps, ...restarts], ...(ends && (await restartingAll(planning))) };
  },

  async run(running, removal) {
    const observation = await membersWithUsers(running);
    // Members that do not answer may need the rest of this update first.
    if (!observation?.members) return;
    const { cluster, journal } = running;
    const done: AccountChange[] = [];
    await cluster.retry("the users to be changed", () => removeOnce(running, observation, removal, done));
    for (const application of await cluster.retry("the applications", () => readersOf(cluster, done))) {
      await restartForPassword(cluster, application);
      journal.note(signInStep(application.ref), "UpdateDatabase");
      running.forget();
    }
  },
};

/** Starts from etcd's current state, so that it can be repeated. Appends its changes to `done`. */
async function removeOnce(
  running: Running<KubePorts>,
  observation: KubeObservation,
  removal: Removal,
  done: AccountChange[],
): Promise<void> {
  const { cluster, journal } = running;
  const { live, changes } = await readRemovals(running, observation, removal);
  const deleted = deletedBy(changes);
  const [inUse] = await stillUsedProblems(cluster, removal.previous ?? running.previous, deleted, false);
  if (inUse) throw new FatalError("ETCD_CLIENT_RESTART_FAILED", describeProblem(inUse));
  await rememberDeleted(cluster, live, changes);
  if (changes.length === 0) return;
  const change = async (): Promise<void> => {
    for (const each of changes) {
      done.push(each);
      await changeAccount(observation, each);
      journal.note(accountStep(each), "UpdateDatabase");
    }
  };
  try {
    await (outlivedByWatches(live, changes) ? endingWatches(cluster, change) : change());
  } finally {
    running.forget();
  }
}

/** Undefined if there is nothing to look for. A migration's first update leaves the users to the Authentication resource. */
async function membersWithUsers(update: Update<KubePorts>): Promise<KubeObservation | undefined> {
  const { spec } = update.request;
  if (!maintainsUsers(spec) || spec.auth!.enabled === false || (spec.migrate && !update.previous)) return undefined;
  const { observation } = await update.live();
  return observation.workload && observation;
}

async function readRemovals(
  update: Update<KubePorts>,
  observation: KubeObservation,
  { moment, previous = update.previous }: Removal,
): Promise<{ live: Accounts; changes: AccountChange[] }> {
  const { cluster, pods } = observation;
  const live = await cluster.askAny(pods, (address) => cluster.ports.etcd.accounts(address, CALL_DEADLINE_MS));
  const { passwords } = update.request;
  return { live, changes: live.on ? await findRemovals(observation, live, { previous, moment, passwords }) : [] };
}

/** For a preview that cannot ask the members. */
async function planFromConfig(planning: Planning<KubePorts>, { moment }: Removal): Promise<Planned<void>> {
  const { previous, request } = planning;
  const isDue = moment === "after moves" && request.spec.auth?.enabled !== false && readsLess(previous, request.spec);
  return isDue && !(await planning.look()).hasOtherData ? restartingAll(planning) : {};
}

function deletedBy(changes: AccountChange[]): string[] {
  return changes.flatMap((change) => (change.kind === "delete-user" ? change.user : []));
}
