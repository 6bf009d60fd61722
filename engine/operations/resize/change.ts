import { describeProblem, type EtcdSpec, memberName } from "../../../config";
import { finalStage, type KubeObject, TEMPLATE_HASH } from "../../../manifests";
import {
  awaitTemplate,
  carryOutSteps,
  changesOf,
  early,
  FatalError,
  type Journal,
  type KubeCluster,
  ordinalOf,
  readSize,
  type StepwiseChange,
  TemplateChanged,
} from "../../cluster";
import { admitMember, closeBootstrap, makeVolume, markLeft, markVolumes, usedVolumes } from "../../data";
import {
  addLearner,
  HealthCheck,
  letJoin,
  type Members,
  memberAt,
  moveLeader,
  promote,
  readHealth,
  readMembers,
  removeMember,
  tryStop,
} from "../../members";
import type { PlanStep, SizeStep } from "../../plan";
import type { ConditionType, LiveWorkload } from "../../ports";
import { type Rendering, renderStage, templateHash } from "../../restarts";
import { nextSizeStep, type SizeState, sizePlanStep } from "./next-step";

const CONDITIONS: Record<SizeStep["kind"], ConditionType> = {
  add: "UpdateDatabase",
  start: "UpdateEtcdPetSet",
  promote: "UpdateDatabase",
  "move-leader": "RestartEtcdPods",
  remove: "UpdateDatabase",
  stop: "UpdateEtcdPetSet",
};

/** One observation of the members. */
interface Observed extends Members {
  state: SizeState;
}

/** Changes the number of members, one at a time. An interrupted change is resumed or reverted from the observed state. */
export class SizeChange implements StepwiseChange<Observed, SizeStep> {
  /** The ordinal of the new member whose PVC has been annotated for its promotion. */
  private marked: number | undefined;

  constructor(
    private readonly cluster: KubeCluster,
    /** Renders the workload after the change. */
    private readonly rendering: Rendering,
    private readonly journal: Journal,
    /** Class and size of the new members' volumes, if the update creates them. */
    private readonly storage: EtcdSpec["storage"] | undefined,
    private readonly target = rendering.spec.replicas,
  ) {}

  async run(): Promise<void> {
    await carryOutSteps(this.cluster, this.journal, this);
    await this.health(this.target).untilHealthy();
  }

  async look(last?: Observed): Promise<Observed> {
    const { ports, spec } = this.cluster;
    const found = await readMembers(this.cluster, this.journal, last);
    const size = await readSize(ports, spec, found.workload, found.members, found);
    return { ...found, state: { ...size, leader: found.leader, candidates: found.pods } };
  }

  next({ state }: Observed): SizeStep | undefined {
    return nextSizeStep(state, { ...this.rendering.spec, replicas: this.target });
  }

  planStep(step: SizeStep): PlanStep {
    return sizePlanStep(step);
  }

  conditionOf({ kind }: SizeStep): ConditionType {
    return CONDITIONS[kind];
  }

  shows({ pods, members, state }: Observed, step: SizeStep): boolean | string {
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

  async act(look: Observed, step: SizeStep): Promise<string | undefined> {
    switch (step.kind) {
      case "add":
        return this.add(this.ordinal(step), look);
      case "start":
        return this.start(this.ordinal(step), look);
      case "promote":
        return this.promote(this.ordinal(step), look);
      case "move-leader":
        return moveLeader(this.health(look.state.members), step, this.journal);
      case "remove":
        return this.remove(this.ordinal(step), look);
      case "stop":
        return this.stop(this.ordinal(step), look);
    }
  }

  private async add(ordinal: number, look: Observed): Promise<string | undefined> {
    const health = this.health(look.state.members);
    const used = early(usedVolumes(this.cluster.ofSize(ordinal + 1), ordinal, look.state.pods));
    const shut = await health.problem();
    if (shut) return shut;
    const [problem] = await used;
    if (problem) throw new FatalError("ETCD_OLD_VOLUMES_FOUND", describeProblem(problem));
    // The bootstrap settings list the cluster's members, and include the new one only after its promotion.
    await closeBootstrap(this.cluster.ofSize(ordinal), look);
    return addLearner(health, ordinal, look);
  }

  private async start(ordinal: number, look: Observed): Promise<string> {
    if (look.state.pods > ordinal) return letJoin(this.cluster, ordinal, look);
    if (!look.state.joining?.started) await admitMember(this.cluster, ordinal, look);
    if (this.storage) await makeVolume(this.cluster, ordinal, look.workload, this.storage);
    await this.cluster.ports.kube.apply(this.sized(ordinal + 1, look.workload));
    await awaitTemplate(this.cluster);
    return "its pod was created a moment ago";
  }

  private async promote(ordinal: number, look: Observed): Promise<string | undefined> {
    const { members } = look.state;
    // The learner may have failed on the settings of an earlier update, and rolling restarts skip learners.
    const pod = look.pods.find((each) => each.ordinal === ordinal);
    if (pod && pod.annotations[TEMPLATE_HASH] !== look.workload.templateAnnotations[TEMPLATE_HASH]) {
      const problem = !pod.terminating && (await tryStop(this.cluster, { reason: "learner", pod }));
      return problem || "it restarts with the current settings";
    }
    // From here on, the new member depends on its data like any other member.
    if (this.marked !== ordinal) {
      await closeBootstrap(this.cluster.ofSize(members), look);
      await markVolumes(this.cluster.ofSize(ordinal + 1));
      this.marked = ordinal;
    }
    return promote(this.health(members), ordinal, look);
  }

  private async remove(ordinal: number, look: Observed): Promise<string | undefined> {
    const { members, joining } = look.state;
    if (joining) {
      await closeBootstrap(this.cluster.ofSize(members), look);
      // A learner's PVC is not annotated yet. If this update stops here, the next one must not start a new member on its
      // data.
      await markLeft(this.cluster, ordinal);
    }
    const name = memberName(this.cluster.spec, ordinal);
    const pod = look.pods.find((each) => each.name === name);
    const member = { ...memberAt(this.cluster, ordinal, look.members)!, name, pod, isBehindService: true };
    const cluster = this.cluster.ofSize(members);
    // Once the member has stopped, a quota may prevent its pod from being recreated.
    const health = new HealthCheck(cluster, (exempt) => readHealth(cluster, exempt, [], exempt ? [exempt] : []));
    return removeMember(health, member, look.pods);
  }

  private async stop(ordinal: number, { workload, state }: Observed): Promise<string> {
    await Promise.all([markVolumes(this.cluster.ofSize(state.members)), markLeft(this.cluster, ordinal)]);
    const problem = await tryStop(this.cluster, {
      reason: "removed",
      scaled: this.sized(ordinal, workload),
      replicas: ordinal,
    });
    await awaitTemplate(this.cluster);
    return problem ?? "its pod is still there";
  }

  /** The workload with this many replicas. The final manifest is the same one that Pulumi applies. */
  private sized(replicas: number, live: LiveWorkload): KubeObject {
    const { spec } = this.rendering;
    const sized = { ...this.rendering, spec: { ...spec, replicas } };
    const manifest = renderStage(sized, finalStage(spec), replicas !== spec.replicas);
    const hash = templateHash(manifest);
    if (templateHash(live.object) !== hash) throw new TemplateChanged(live, changesOf(live));
    return manifest;
  }

  /** The health check for a cluster with this many members. */
  private health(members: number): HealthCheck {
    return new HealthCheck(this.cluster.ofSize(members));
  }
}
