import type { Stage } from "../../manifests";
import {
  type Cluster,
  codeOf,
  DeadlineError,
  early,
  FatalError,
  followingMembers,
  isOnKubernetes,
  restoreFromCopy,
} from "../cluster";
import { guardBootstrap, isUnknownMember, lostDataCode, replaceAdvice, waitsForConfigMap, withAdvice } from "../data";
import { evaluateGateFor, type HealthCheck, type Verdict } from "../members";
import type { LivePod, LiveWorkload } from "../ports";
import { whyNotStop } from "../scheduling";
import { refuseForeignTemplate } from "./template";
import { SILENT_MS } from "./version-steps";
import { startProblem } from "./versions";

/** Reads that begin together count as one moment, unless one takes longer than this. */
const ONE_MOMENT_MS = 500;

/** A member that takes longer than this to return is not dialled before it is ready: it would save next to nothing. */
const EXPECTED_MS = 30_000;

/** The restart of one member onto the workload's template, which has this stage. */
export class MemberRestart {
  private readonly cluster: Cluster;
  private readonly revision: string;

  constructor(
    private readonly health: HealthCheck,
    private readonly name: string,
    private readonly workload: LiveWorkload,
    private readonly stage: Stage,
  ) {
    this.cluster = health.cluster;
    this.revision = workload.updateRevision;
  }

  /** Returns the open gate after the restart; undefined if the member has become the leader, and still runs. */
  async run(pods: LivePod[]): Promise<Verdict | undefined> {
    const { cluster, health } = this;
    const pod = pods.find(({ name }) => name === this.name);
    if (pod && !pod.terminating && !(await this.evict(pod, pods))) return undefined;
    health.forget();
    const seen = [await this.waitForPod(pod?.uid)];
    return cluster.wait("ETCD_QUORUM_AT_RISK", "the cluster to be healthy", async () => {
      const ready = seen.pop();
      const verdict = ready
        ? health.keep(await evaluateGateFor(cluster, ready, this.linksMatter(ready)))
        : await health.ask();
      return typeof verdict === "string" ? verdict : { done: verdict };
    });
  }

  /** Whether the next step will ask for connections between followers. With three members, only that of the leader does. */
  private linksMatter(pods: LivePod[]): boolean {
    const left = pods.filter(({ revision }) => revision !== this.revision).length;
    return pods.length > 3 ? left > 0 : left === 1;
  }

  /** Every attempt repeats the checks, because an eviction can be blocked for minutes. */
  private evict(pod: LivePod, pods: LivePod[]): Promise<boolean> {
    const { cluster, health, name } = this;
    const { clock } = cluster.ports;
    const seen = [pods];
    const patientUntil = clock.monotonic() + SILENT_MS;
    return cluster.wait("ETCD_RESTART_BLOCKED", `the eviction of ${name}`, async () => {
      const hindered = early(whyNotStop(cluster, pod, this.workload));
      const begun = { at: clock.monotonic(), workload: early(cluster.workload()) };
      const newer = await startProblem(cluster, patientUntil, seen.pop());
      if (newer) return newer;
      const verdict = await (pod.ready ? health.askWithout(name) : health.ask(name));
      if (typeof verdict === "string") return verdict;
      const isSamePod = verdict.seen?.pods.some(({ uid }) => uid === pod.uid);
      if (isSamePod && verdict.leader === name && cluster.spec.replicas > 1) return { done: false };
      const hindrance = await hindered;
      if (hindrance) return hindrance;
      const isFresh = clock.monotonic() - begun.at <= ONE_MOMENT_MS;
      const unseen = refuseForeignTemplate(await (isFresh ? begun.workload : cluster.workload()), this.revision);
      if (unseen) return unseen;
      const answer = await cluster.platform.members.restart(cluster.spec, pod);
      return answer === "blocked" ? "a PodDisruptionBudget allows no disruption now" : { done: true };
    });
  }

  /** Returns the pods of all members as soon as this one is ready. */
  private async waitForPod(oldUid: string | undefined): Promise<LivePod[]> {
    const { name, revision } = this;
    const { clock } = this.cluster.ports;
    const expectedUntil = clock.monotonic() + EXPECTED_MS;
    let pod: LivePod | undefined;
    const look = async (): Promise<{ done: LivePod[] } | string> => {
      const pods = await this.cluster.pods();
      pod = pods.find((candidate) => candidate.name === name);
      if (!pod) return "its pod has not been created again";
      if (pod.uid === oldUid) return "its old pod is still there";
      if (pod.revision !== revision)
        throw new FatalError(
          "ETCD_CHANGED_EXTERNALLY",
          `${name} came back on revision ${pod.revision} instead of ${revision}: somebody else has changed the workload; run the update again`,
        );
      if (clock.monotonic() < expectedUntil) void early(this.cluster.expect(pod));
      // Somebody may have deleted it since the pass began.
      if (await waitsForConfigMap(this.cluster, [pod])) {
        await guardBootstrap(this.cluster, this.stage.peer);
        await restoreFromCopy(this.cluster);
      }
      if (!pod.ready) return withAdvice(this.cluster.spec, pod, "its pod is not ready");
      return { done: pods };
    };
    return this.cluster
      .wait("ETCD_MEMBER_NOT_READY", `${name} to be ready`, look, followingMembers(this.cluster))
      .catch(async (error: Error) => {
        if (!(error instanceof DeadlineError)) throw error;
        if (!(await isUnknownMember(this.cluster, name))) {
          // Other exits have advice of their own.
          throw (pod?.exit ?? "other") === "other" ? withWayBack(error, this.cluster, name) : error;
        }
        throw new DeadlineError(
          lostDataCode(this.cluster.spec),
          `${error.message}; it has started a new cluster: ${replaceAdvice(this.cluster.spec)}`,
        );
      });
  }
}

/** A member that is down restarts first, and without the checks that protect a running one. */
function withWayBack(error: DeadlineError, cluster: Cluster, name: string): DeadlineError {
  if (codeOf(error) !== "ETCD_MEMBER_NOT_READY") return error;
  const former = isOnKubernetes(cluster) ? "pod template" : "unit";
  error.message += `\nNo other member restarts until ${name} is back. Remove the cause, or revert the config and run pulumi up, which first gives ${name} its former ${former}`;
  return error;
}
