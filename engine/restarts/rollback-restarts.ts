import { peerUrl } from "../../config";
import { PLAIN, peerScheme, type Stage, stageOf } from "../../manifests";
import type { Cluster, Journal } from "../cluster";
import { keepsVolume } from "../data";
import { HealthCheck, mayVote, memberAt, tryStop } from "../members";
import { type LivePod, tolerate } from "../ports";
import type { FollowedTemplate } from "./followed-template";
import { BOTH_SCHEMES, urlsWith } from "./peer-urls";
import { awaitNewPod } from "./restart";

/** Restarts members on the previous template: first all that are down, together, then the voting ones, one at a time. */
export class RollbackRestarter {
  /** The uids of the pods that were stopped, by name. */
  private readonly stopped = new Map<string, string>();

  constructor(
    private readonly cluster: Cluster,
    /** The previous template, whose stage is `stage`. */
    private readonly template: FollowedTemplate,
    private readonly stage: Stage,
    private readonly journal: Journal,
  ) {}

  /** Returns the names of the restarted members once the cluster is healthy. */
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
        await awaitNewPod(cluster, { name, uid: stopped.get(name) }, this.template, this.stage);
      back.push(...coming);
    }
  }

  /** Stops the next members. Returns a reason to wait, if there is one. */
  private async stopNext(left: LivePod[], all: LivePod[]): Promise<string | undefined> {
    const { cluster, template, journal, stopped } = this;
    const down = left.filter((pod) => !mayVote(pod));
    for (const pod of down.length > 0 ? down : (await this.followersFirst(left)).slice(0, 1)) {
      // Registration needs a quorum, which may depend on the members that are down, so it may fail for them.
      await (mayVote(pod) ? this.register(pod, all) : this.register(pod, all).catch(tolerate("no-answer")));
      const problem = await template.despiteStamps((workload) =>
        tryStop(cluster, { reason: "rollback", pod, workload, journal }),
      );
      if (problem) return `${pod.name} cannot restart yet: ${problem}`;
      stopped.set(pod.name, pod.uid);
    }
    // A crash-looping etcd may be running right now, and the other members may not become ready without it.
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

  /** Registers both schemes, because a member that has served with the new scheme has lost its old peer URL. */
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
