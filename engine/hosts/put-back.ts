import { type EtcdSpec, minorOf, type OperationKind } from "../../config";
import { FOREIGN_TEMPLATE } from "../../manifests";
import type { Action } from "../action";
import { DeadlineError, FatalError, failedStep, type HostsCluster, observe, watchingMemberProgress } from "../cluster";
import { tryStop } from "../members";
import type { PlanStep } from "../plan";
import { isFailure, type LivePod, tolerate } from "../ports";
import { CannotStart, FailureWatch, isDown, registerCutOff, watchAdopted } from "../restarts";
import { type HostsWork, UNFINISHED } from "./actions";
import { namesOf } from "./health";

/*
 * A host keeps the unit, the drop-ins and the owners that a restart replaces, until the member has served on the new unit.
 * So a member that does not come back can return to them, even if it has no peers and nobody rendered that unit.
 * An installer's unit is kept for longer: see `watchAdopted`.
 */

/** Long enough for a member that keeps failing to exit once more. */
const RUN_MS = 10_000;

/** Whether the member has not served on its new unit yet, or has crashed since its adoption. */
function isOnTrial({ hasPrevious, ready, adoption }: LivePod): boolean {
  return hasPrevious === true && (!ready || adoption === "crashed");
}

/** A member that crashes after it has begun to serve may be running again at this moment. */
function isBroken(pod: LivePod): boolean {
  return isOnTrial(pod) && (isDown(pod) || pod.adoption === "crashed");
}

/** The members, each as of a moment at which it is down, if it keeps failing on a new unit. */
async function betweenStarts(cluster: HostsCluster): Promise<LivePod[]> {
  const { clock } = cluster.ports;
  const end = clock.monotonic() + RUN_MS;
  let pods = await cluster.pods();
  while (pods.some((pod) => isOnTrial(pod) && !isBroken(pod)) && clock.monotonic() < end) {
    await clock.sleep(500);
    const failed = pods.filter(isBroken);
    pods = (await cluster.pods()).map((pod) => failed.find(({ name }) => name === pod.name) ?? pod);
  }
  return pods;
}

/** A newer release that has run may have migrated the data. */
function keepsRelease(spec: EtcdSpec, previous: EtcdSpec | undefined, { exit, running }: LivePod): boolean {
  return !previous || minorOf(previous.version) === minorOf(spec.version) || !(exit || running);
}

function stepOf({ name }: LivePod): PlanStep {
  return { kind: "put-back", member: name };
}

async function findFailed({ cluster, presence }: HostsWork, previous: EtcdSpec | undefined): Promise<LivePod[]> {
  if (!presence.facts.some(({ hasPrevious }) => hasPrevious)) return [];
  return (await betweenStarts(cluster)).filter((pod) => isBroken(pod) && keepsRelease(cluster.spec, previous, pod));
}

/** Brings back the members that a killed update has left down. If there are any, the preview ends here. */
export const putBackLeftMembers: Action<HostsWork, OperationKind | "done" | undefined> = {
  sharesReads: true,
  readOnly: "skip",

  async plan({ previous }, work) {
    const steps = (await findFailed(work, previous)).map(stepOf);
    if (steps.length === 0) return { result: undefined };
    return {
      steps: [...steps, { kind: "further", mayRestart: true }],
      notes: [UNFINISHED],
      mends: true,
      result: "template",
    };
  },

  async run({ previous, journal }, work) {
    const failed = await findFailed(work, previous);
    if (failed.length === 0) {
      // The killed update may not have finished its watch.
      if (work.presence.facts.some(({ hasPrevious }) => hasPrevious)) await watchAdopted(work.cluster);
      return undefined;
    }
    // If the previous unit fails as well, the config may be what repairs the member.
    await putBack(work.cluster, failed).catch((error) => {
      if (!(error instanceof CannotStart)) throw error;
    });
    for (const pod of failed) journal.note(stepOf(pod), "RestartEtcdPods");
    return "done";
  },
};

/** Puts back the members that the failed update has restarted in vain. Returns the error, extended with the outcome. */
export async function putBackAfter(
  cluster: HostsCluster,
  previous: EtcdSpec | undefined,
  error: unknown,
): Promise<unknown> {
  const isOverdue = error instanceof DeadlineError && !isFailure(error.cause, "unreached");
  if (!isOverdue && !(error instanceof CannotStart)) return error;
  try {
    const pods = await betweenStarts(cluster);
    const verdicts = await Promise.all(pods.map((pod) => hasFailed(cluster, pod, pods)));
    const failed = pods.filter((pod, index) => verdicts[index] && keepsRelease(cluster.spec, previous, pod));
    if (failed.length === 0) return error;
    const now = await putBack(cluster, failed);
    error.message += `\nThe update has put back the previous unit, drop-ins and file owners of ${namesOf(failed)}, which serves again`;
    const adopted = now.filter(({ revision }) => revision !== FOREIGN_TEMPLATE);
    if (adopted.length > 0 && adopted.length < now.length) error.message += `. Already adopted: ${namesOf(adopted)}`;
    error.message += ". Each update with this config tries the new unit again";
  } catch (second) {
    error.message += `\nPutting back the previous unit has not helped: ${failedStep(second).message}`;
  }
  return error;
}

/** A member that runs has failed only if it has read its database, and all its peers are there to serve with. */
async function hasFailed(cluster: HostsCluster, pod: LivePod, all: LivePod[]): Promise<boolean> {
  if (isBroken(pod)) return true;
  if (!isOnTrial(pod) || !pod.running) return false;
  const hasPeers = all.every((other) => other === pod || other.ready);
  return hasPeers && (await cluster.publicStatus(pod).catch(tolerate("no-answer"))) !== undefined;
}

/** Returns all members once these serve again. Throws `CannotStart` if the previous unit fails, too. */
async function putBack(asked: HostsCluster, failed: LivePod[]): Promise<LivePod[]> {
  asked.ports.report.progress?.(`${namesOf(failed)} cannot start, so the update puts back the previous unit`);
  const { cluster, workload } = await observe(asked);
  if (!workload) throw new FatalError("ETCD_CHANGED_EXTERNALLY", "the files of this program are gone");
  for (const { name } of failed)
    await cluster.wait("ETCD_QUORUM_AT_RISK", `${name} to stop`, async () => {
      const pod = (await cluster.pods()).find((each) => each.name === name);
      if (!pod || !isOnTrial(pod)) return { done: undefined };
      return (await tryStop(cluster, { reason: "put-back", pod, workload })) ?? { done: undefined };
    });
  const failures = new FailureWatch(cluster);
  const look = async (): Promise<{ done: LivePod[] } | string> => {
    const pods = await cluster.pods();
    const late = failed.filter(({ name }) => !pods.some((pod) => pod.name === name && pod.ready));
    if (late.length === 0) return { done: pods };
    const down = failures.definite(pods.filter((pod) => late.some(({ name }) => name === pod.name)));
    if (down.length > 0) throw new CannotStart(cluster, down);
    // The member may be registered only under the URL of the unit that has failed.
    await registerCutOff(cluster, pods).catch(tolerate("no-answer"));
    return `${namesOf(late)} is not ready`;
  };
  return cluster.wait("ETCD_MEMBER_NOT_READY", "the previous unit to serve", look, watchingMemberProgress(cluster));
}
