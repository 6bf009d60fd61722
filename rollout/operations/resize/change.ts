import { describeProblem, type EtcdSpec, memberName, peerUrl } from "../../../config";
import { finalStage, peerScheme } from "../../../manifests";
import {
  CALL_DEADLINE_MS,
  carryOutSteps,
  FatalError,
  type Journal,
  type KubeCluster,
  ordinalOf,
  readSize,
  type StepwiseChange,
} from "../../cluster";
import { admitMember, closeBootstrap, makeVolume, markLeft, markVolumes, usedVolumes } from "../../data";
import type { ConditionType, LiveWorkload, MemberAddress } from "../../ports";
import { awaitTemplate, type Rendering, renderStage, templateHash } from "../../walk";
import { handOver, lagOf, letJoin, type Members, memberAt, readMembers, shutGate } from "./members";
import { nextSizeStep, type SizeState, type SizeStep, sizeStepText } from "./next-step";

const CONDITIONS: Record<SizeStep["kind"], ConditionType> = {
  add: "UpdateDatabase",
  start: "UpdateEtcdPetSet",
  promote: "UpdateDatabase",
  "move-leader": "RestartEtcdPods",
  remove: "UpdateDatabase",
  stop: "UpdateEtcdPetSet",
};

/** The members at one moment. */
interface Look extends Members {
  state: SizeState;
}

/**
 * Changes the number of members, one at a time. An interrupted change is continued, or reverted, from what the cluster
 * shows.
 */
export class SizeChange implements StepwiseChange<Look, SizeStep> {
  /** The new member whose volume was marked before its promotion. */
  private marked: number | undefined;

  constructor(
    private readonly cluster: KubeCluster,
    /** Renders the workload after the change. */
    private readonly rendering: Rendering,
    private readonly journal: Journal,
    /** The volumes of new members, if the update makes them. */
    private readonly storage: EtcdSpec["storage"] | undefined,
    private readonly target = rendering.spec.replicas,
  ) {}

  async run(): Promise<void> {
    await carryOutSteps(this.cluster, this.journal, this);
    await this.cluster.wait("the cluster to be healthy", async () => {
      return (await this.shut(this.target)) ?? { done: undefined };
    });
  }

  async look(): Promise<Look> {
    const { ports, spec } = this.cluster;
    const found = await readMembers(this.cluster, this.journal);
    const size = await readSize(ports, spec, found.workload, found.members);
    return { ...found, state: { ...size, leader: found.leader } };
  }

  next({ state }: Look): SizeStep | undefined {
    return nextSizeStep(state, { ...this.rendering.spec, replicas: this.target });
  }

  textOf(step: SizeStep): string {
    return sizeStepText(step);
  }

  conditionOf({ kind }: SizeStep): ConditionType {
    return CONDITIONS[kind];
  }

  shows({ pods, members, state }: Look, step: SizeStep): boolean | string {
    const ordinal = this.ordinal(step);
    const registered = memberAt(this.cluster, ordinal, members);
    switch (step.kind) {
      case "add":
        return registered !== undefined;
      case "start":
        return state.members > ordinal || (state.joining?.started === true && state.pods > ordinal);
      case "promote":
        return state.members > ordinal;
      case "move-leader":
        return state.leader !== step.member;
      case "remove":
        return registered === undefined;
      case "stop":
        if (state.pods > ordinal) return false;
        return pods.some((pod) => pod.ordinal === ordinal) ? "its pod is still there" : true;
    }
  }

  private ordinal({ member }: SizeStep): number {
    return ordinalOf(this.cluster.spec, { name: member, peerUrls: [] })!;
  }

  async act(look: Look, step: SizeStep): Promise<string> {
    switch (step.kind) {
      case "add":
        return this.add(this.ordinal(step), look);
      case "start":
        return this.start(this.ordinal(step), look);
      case "promote":
        return this.promote(this.ordinal(step), look);
      case "move-leader":
        return (await this.shut(look.state.members)) ?? handOver(this.cluster, step, look);
      case "remove":
        return this.remove(this.ordinal(step), look);
      case "stop":
        return this.stop(this.ordinal(step), look);
    }
  }

  private async add(ordinal: number, look: Look): Promise<string> {
    const shut = await this.shut(look.state.members);
    if (shut) return shut;
    const [problem] = await usedVolumes(this.cluster.ofSize(ordinal + 1), ordinal, look.state.pods);
    if (problem) throw new FatalError(describeProblem(problem));
    // The settings name the members of the cluster: the new one is not among them until its promotion.
    await closeBootstrap(this.cluster.ofSize(ordinal));
    const { spec } = this.rendering;
    const url = peerUrl(spec, ordinal, peerScheme(finalStage(spec)));
    await this.ask(look, (address) => this.cluster.ports.etcd.addLearner(address, url, CALL_DEADLINE_MS));
    return "it was added a moment ago";
  }

  private async start(ordinal: number, look: Look): Promise<string> {
    if (look.state.pods > ordinal) return letJoin(this.cluster, ordinal, look);
    if (!look.state.joining?.started) await admitMember(this.cluster, ordinal, look.members);
    if (this.storage) await makeVolume(this.cluster, ordinal, look.workload, this.storage);
    await this.scale(ordinal + 1, look.workload);
    return "its pod was created a moment ago";
  }

  private async promote(ordinal: number, look: Look): Promise<string> {
    const { members } = look.state;
    // From now on, the new member needs its data like any other.
    if (this.marked !== ordinal) {
      await closeBootstrap(this.cluster.ofSize(members));
      await markVolumes(this.cluster.ofSize(ordinal + 1));
      this.marked = ordinal;
    }
    const shut = (await this.shut(members)) ?? (await lagOf(this.cluster, ordinal, look));
    if (shut) return shut;
    const { id } = memberAt(this.cluster, ordinal, look.members)!;
    await this.ask(look, (address) => this.cluster.ports.etcd.promote(address, id, CALL_DEADLINE_MS));
    return "it was promoted a moment ago";
  }

  /** A member that is down may leave as well. All others must be healthy. A learner that leaves changes no majority. */
  private async remove(ordinal: number, look: Look): Promise<string> {
    const { members, joining } = look.state;
    if (joining) {
      await closeBootstrap(this.cluster.ofSize(members));
      // Its volume has no mark yet. If this update ends here, the next one must not start a new member on this data.
      await markLeft(this.cluster, ordinal);
    }
    const isUp = look.pods.some((pod) => pod.ordinal === ordinal && pod.ready && !pod.terminating);
    const shut = joining
      ? undefined
      : await this.shut(members, isUp ? undefined : memberName(this.cluster.spec, ordinal));
    if (shut) return shut;
    const { id } = memberAt(this.cluster, ordinal, look.members)!;
    const others = { ...look, pods: look.pods.filter((pod) => pod.ordinal !== ordinal) };
    await this.ask(others, (address) => this.cluster.ports.etcd.removeMember(address, id, CALL_DEADLINE_MS));
    return "it was removed a moment ago";
  }

  private async stop(ordinal: number, { workload, state }: Look): Promise<string> {
    await markVolumes(this.cluster.ofSize(state.members));
    await markLeft(this.cluster, ordinal);
    await this.scale(ordinal, workload);
    return "its pod is still there";
  }

  /** Changes the number of pods. The last manifest is the one that Pulumi applies as well. */
  private async scale(replicas: number, live: LiveWorkload): Promise<void> {
    const { spec } = this.rendering;
    const sized = { ...this.rendering, spec: { ...spec, replicas } };
    const manifest = renderStage(sized, finalStage(spec), replicas !== spec.replicas);
    const hash = templateHash(manifest);
    if (templateHash(live.object) !== hash)
      throw new FatalError(
        `${live.kind} ${spec.name} has another template than the members: somebody else has changed it; run the update again`,
      );
    await this.cluster.ports.kube.apply(manifest);
    await awaitTemplate(this.cluster);
  }

  private ask(look: Look, ask: (address: MemberAddress) => Promise<void>): Promise<void> {
    return this.cluster.askAny(look.pods, ask);
  }

  /** Why the gate is shut for a cluster of so many members; undefined if it is open. */
  private shut(members: number, exempt?: string): Promise<string | undefined> {
    return shutGate(this.cluster.ofSize(members), exempt);
  }
}
