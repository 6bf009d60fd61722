import { peerUrl } from "../../config";
import { PLAIN, peerScheme, type Stage, stageOf } from "../../manifests";
import type { Cluster, Journal } from "../cluster";
import { keepsVolume } from "../data";
import { HealthCheck, mayVote, memberAt, tryStop } from "../members";
import { type LivePod, type LiveWorkload, tolerate } from "../ports";
import { BOTH_SCHEMES, urlsWith } from "./peer-urls";
import { awaitNewPod } from "./restart";

/** Restarts members on the former template: those that are down together, and then those that vote one at a time. */
export class RollbackRestarter {
  /** The uids of the pods that were stopped, by name. */
  private readonly stopped = new Map<string, string>();

  constructor(
    private readonly cluster: Cluster,
    /** With the former template, which has this stage. */
    private readonly workload: LiveWorkload,
    private readonly stage: Stage,
    private readonly journal: Journal,
  ) {}

  /** Returns the members that have restarted, once the cluster is healthy. */
  async run(mustGoBack: (pod: LivePod) => boolean): Promise<string[]> {
    const { cluster, stopped } = this;
    const back: string[] = [];
    const advance = async (): Promise<{ done: string[] } | string> => {
      const pods = await cluster.pods();
      const left = pods.filter((pod) => mustGoBack(pod) && stopped.get(pod.name) !== pod.uid);
      const kept = await Promise.all(left.map((pod) => keepsVolume(cluster, pod)));
      const problem = await this.stopNext(
        left.filter((_, index) => kept[index]),
        pods,
      );
      const coming = [...stopped.keys()].filter((name) => !back.includes(name));
      if (problem || coming.length > 0) return problem ?? { done: coming };
      return (await new HealthCheck(cluster).problem()) ?? { done: [] };
    };
    for (;;) {
      const coming = await cluster.wait("ETCD_QUORUM_AT_RISK", "the cluster to be healthy", advance);
      if (coming.length === 0) return back;
      for (const name of coming)
        await awaitNewPod(cluster, { name, uid: stopped.get(name) }, this.workload.updateRevision, this.stage);
      back.push(...coming);
    }
  }

  /** Returns what there is to wait for. */
  private async stopNext(left: LivePod[], all: LivePod[]): Promise<string | undefined> {
    const { cluster, workload, journal, stopped } = this;
    const down = left.filter((pod) => !mayVote(pod));
    for (const pod of down.length > 0 ? down : (await this.followersFirst(left)).slice(0, 1)) {
      // Members that are down may be needed for the quorum that a registration takes.
      await (mayVote(pod) ? this.register(pod, all) : this.register(pod, all).catch(tolerate("no-answer")));
      const problem = await tryStop(cluster, { reason: "rollback", pod, workload, journal });
      if (problem) return `${pod.name} cannot restart yet: ${problem}`;
      stopped.set(pod.name, pod.uid);
    }
    // An etcd that keeps crashing runs at this moment, and the others may not become ready without it.
    const crashing = left.find(({ name, ready, failure }) => !stopped.has(name) && !ready && !failure?.isSidecar);
    return crashing && `${crashing.name} has not restarted yet`;
  }

  private async followersFirst(pods: LivePod[]): Promise<LivePod[]> {
    const publicStatus = await Promise.all(
      pods.map((pod) => this.cluster.publicStatus(pod).catch(tolerate("no-answer"))),
    );
    return [
      ...pods.filter((_, index) => !publicStatus[index]?.leads),
      ...pods.filter((_, index) => publicStatus[index]?.leads),
    ];
  }

  /** A member that has served with the new scheme is no longer registered under the former one. */
  private async register({ ordinal, annotations }: LivePod, all: LivePod[]): Promise<void> {
    const { cluster } = this;
    const scheme = peerScheme(this.stage);
    if (peerScheme(stageOf(annotations) ?? PLAIN) === scheme) return;
    const running = all.map((pod) => ({ ...pod, ready: mayVote(pod) }));
    const member = memberAt(cluster, ordinal, await cluster.members(running));
    if (member && !member.peerUrls.includes(peerUrl(cluster.spec, ordinal, scheme)))
      await cluster.setPeerUrls(running, member.id, urlsWith(cluster, ordinal, member, BOTH_SCHEMES));
  }
}
