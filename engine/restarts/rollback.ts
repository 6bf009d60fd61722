import { memberNames, minorOf, terms } from "../../config";
import { type KubeObject, PLAIN, peerScheme, stageOf } from "../../manifests";
import {
  awaitTemplate,
  type Cluster,
  DeadlineError,
  FatalError,
  failedStep,
  type Journal,
  refuseForeignTemplate,
} from "../cluster";
import { withAdvice } from "../data";
import { remedyFor } from "../members";
import { isFailure, type LivePod } from "../ports";
import { FailureWatch, isDown, isFailing, isStuck } from "./down";
import { FollowedTemplate } from "./followed-template";
import { type History, previousTemplate } from "./previous-template";
import { takeBack } from "./revert-repair";
import { RollbackRestarter } from "./rollback-restarts";
import { type LiveVersions, refuseNewerRelease } from "./versions";

/** Members have been failing on the new template for so long that the update stops waiting. */
export class CannotStart extends FatalError {
  constructor(cluster: Cluster, pods: LivePod[]) {
    const first = pods[0]!;
    const names = pods.filter(({ failure }) => failure?.kind === first.failure?.kind).map(({ name }) => name);
    // `withAdvice` already includes advice for the recognized kinds of exit.
    const remedy = (first.exit ?? "other") === "other" ? `\n${remedyFor(cluster, first.failure!)}` : "";
    super("ETCD_MEMBER_NOT_READY", `${names.join(", ")} cannot start: ${withAdvice(cluster, first)}${remedy}`);
  }
}

function hasFailed(pod: LivePod): boolean {
  return isStuck(pod) || (isFailing(pod) && !pod.starting);
}

interface RollbackTarget {
  manifest: KubeObject;
  /** A pod that has served with this template. */
  witness: LivePod;
  members: string[];
}

/** Puts members that cannot start on a new template back on the previous one, so a failed update leaves none down. */
export class Rollback {
  private readonly failures: FailureWatch;
  /** The last pod seen serving with another template, and whether it already ran the spec's minor release of etcd. */
  private served: { pod: LivePod; isSameRelease: boolean } | undefined;
  /** The revision of the new template; absent until it is set. */
  private revision: string | undefined;
  /** The new template, if the caller follows its stamps. */
  private followed: FollowedTemplate | undefined;
  /** Members whose sidecar has failed. Their pods are briefly ready between crashes. */
  private readonly withFailedSidecar = new Set<string>();

  constructor(
    private readonly cluster: Cluster,
    private readonly next: KubeObject,
    private readonly history: History,
    private readonly journal: Journal,
  ) {
    this.failures = new FailureWatch(cluster);
  }

  /** Call this with every observation once the template is set. Throws `CannotStart` when it is time to roll back. */
  watch(template: FollowedTemplate | string, live: LivePod[], versions?: LiveVersions): void {
    const revision = typeof template === "string" ? template : template.workload.updateRevision;
    this.revision = revision;
    if (typeof template !== "string") this.followed = template;
    const pods = live.map((pod) => this.withoutStamps(pod));
    for (const each of pods)
      if (each.revision === revision && each.failure?.isSidecar) this.withFailedSidecar.add(each.name);
    const pod = pods.find((each) => each.ready && each.revision !== revision);
    if (pod && (versions || !this.served)) {
      const server = versions?.members.find(({ name }) => name === pod.name)?.server;
      this.served = { pod, isSameRelease: !!server && minorOf(server) === minorOf(this.cluster.spec.version) };
    }
    if (this.served?.isSameRelease && versions)
      refuseNewerRelease(
        this.cluster.spec,
        pods.filter((each) => each.revision === revision),
        versions,
      );
    const failed = this.failures.definite(pods.filter((each) => each.revision === revision));
    const witness = failed.length > 0 && this.safeToGoBack(pods)?.witness;
    const isKnown = witness && (this.history.previous?.hosts || previousTemplate(this.history, witness, this.next));
    if (isKnown || failed.some(({ hasPrevious }) => hasPrevious)) throw new CannotStart(this.cluster, failed);
  }

  /**
   * Rolls back if that is safe and may help. Returns the error, extended with what happened to the members.
   * `leaderless` lists the pods that ran before, if none of them was serving.
   */
  async after(error: unknown, leaderless: LivePod[] = []): Promise<unknown> {
    const isOverdue = error instanceof DeadlineError && !isFailure(error.cause, "unreached");
    if (!isOverdue && !(error instanceof CannotStart)) return error;
    const { template } = this.cluster.platform.words;
    try {
      const pods = (await this.cluster.pods()).map((pod) => this.withoutStamps(pod));
      const stuck = pods.filter((pod) => pod.revision === this.revision && isStuck(pod));
      if (stuck.length > 0 && error.failureCode === "ETCD_MEMBER_NOT_READY")
        error.message = new CannotStart(this.cluster, stuck).message;
      if (leaderless.length > 0) {
        const repair = { history: this.history, manifest: this.next, revision: this.revision!, former: leaderless };
        if (stuck.some(isDown) && (await takeBack(this.cluster, repair)))
          error.message += `\nThe update has restored the previous ${template}, with which the members ran without a quorum`;
        return error;
      }
      const way = await this.wayBack(pods);
      if (!way) return this.withAdvice(error, pods);
      const members = await this.goBack(way);
      error.message += `\nThe update has given ${members.join(", ")} the previous ${template} again, and all members serve. Each update with this config tries the new one again`;
    } catch (second) {
      error.message += `\nThe previous ${template} has not helped: ${failedStep(second).message}`;
    }
    return error;
  }

  /** A pod from before a stamp has the new settings too, so it is no witness for the previous ones. */
  private withoutStamps(pod: LivePod): LivePod {
    return this.followed?.hasMade(pod) ? { ...pod, revision: this.revision! } : pod;
  }

  private async wayBack(pods: LivePod[]): Promise<RollbackTarget | undefined> {
    const way = this.safeToGoBack(pods);
    if (!way) return undefined;
    const manifest = previousTemplate(this.history, way.witness, this.next) ?? (await this.previousUnit(way.witness));
    return manifest && { ...way, manifest };
  }

  private safeToGoBack(pods: LivePod[]): Omit<RollbackTarget, "manifest"> | undefined {
    const { served, revision } = this;
    const updated = pods.filter((pod) => pod.revision === revision);
    const failed = updated.filter(hasFailed);
    const members = [...failed.map(({ name }) => name), ...this.withoutPod(pods)].sort();
    if (!served || members.length === 0) return undefined;
    // Members that have switched schemes would be unreachable if their pods came back with the old scheme.
    const schemeOf = ({ annotations }: LivePod): string => peerScheme(stageOf(annotations) ?? PLAIN);
    if (updated.some((pod) => !failed.includes(pod) && schemeOf(pod) !== schemeOf(served.pod))) return undefined;
    // Once every member has run a newer release, etcd may have migrated the data.
    const hasRun = failed.some(({ exit, running }) => exit || running);
    if (hasRun && !served.isSameRelease && !pods.some((pod) => pod.revision === served.pod.revision)) return undefined;
    return { members, witness: served.pod };
  }

  /** A unit's hash may come from an older host list. Read with the previous config, a host reports if it has that unit. */
  private async previousUnit({ uid }: LivePod): Promise<KubeObject | undefined> {
    const { previous } = this.history;
    if (!previous?.hosts) return undefined;
    const same = (await this.cluster.withSpec(previous).pods()).find((pod) => pod.uid === uid);
    return same && previousTemplate(this.history, same, this.next);
  }

  private withoutPod(pods: LivePod[]): string[] {
    const { spec, platform } = this.cluster;
    return platform.recreatesMembers ? memberNames(spec).filter((name) => !pods.some((pod) => pod.name === name)) : [];
  }

  /** Returns the members that were rolled back, including any that began to fail during the rollback. */
  private async goBack({ manifest, members, witness }: RollbackTarget): Promise<string[]> {
    const { cluster } = this;
    const { template } = cluster.platform.words;
    cluster.ports.report.progress?.(
      `${members.join(", ")} cannot start, so the update restores the previous ${template}`,
    );
    const live = await cluster.workload();
    if (!this.followed?.follow(live)) refuseForeignTemplate(live, this.followed?.workload ?? this.revision!);
    await cluster.retry(`the previous ${template} to be set`, () => cluster.platform.members.setTemplate(manifest));
    const previous = new FollowedTemplate(cluster, manifest, await awaitTemplate(cluster));
    const mustGoBack = (pod: LivePod): boolean =>
      this.withoutStamps(pod).revision === this.revision &&
      (hasFailed(pod) || this.withFailedSidecar.has(pod.name) || (members.includes(pod.name) && !pod.ready));
    const restarted = await new RollbackRestarter(cluster, previous, stageOf(witness.annotations)!, this.journal).run(
      mustGoBack,
    );
    return [...new Set([...members, ...restarted])].sort();
  }

  private withAdvice(error: FatalError, pods: LivePod[]): FatalError {
    // The host itself has kept the previous unit, and the update puts that back next.
    if (pods.some(({ ready, hasPrevious }) => hasPrevious && !ready)) return error;
    const down = pods.filter(({ ready, exit = "other" }) => !ready && exit === "other").map(({ name }) => name);
    const [name, ...others] = [...down, ...this.withoutPod(pods)];
    if (error.failureCode === "ETCD_MEMBER_NOT_READY" && name && others.length === 0)
      error.message += `\nNo other member restarts until ${name} is back. Remove the cause, or revert the config and run ${terms().update}, which first gives ${name} its previous ${this.cluster.platform.words.template}`;
    return error;
  }
}
