import { memberName, minorOf } from "../../config";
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
import { keepsVolume, withAdvice } from "../data";
import { HealthCheck, mayVote, remedyFor, tryStop } from "../members";
import { isFailure, type LivePod, type LiveWorkload, tolerate } from "../ports";
import { FailureWatch, isFailing, isStuck } from "./down";
import { formerTemplate, type History } from "./former-template";
import { awaitNewPod } from "./restart";
import { type LiveVersions, refuseNewerRelease } from "./versions";

/** Members have failed on the new template for so long that waiting ends. */
export class CannotStart extends FatalError {
  constructor(cluster: Cluster, pods: LivePod[]) {
    const first = pods[0]!;
    const names = pods.filter(({ failure }) => failure?.kind === first.failure?.kind).map(({ name }) => name);
    // Other exits have advice of their own.
    const remedy = (first.exit ?? "other") === "other" ? `\n${remedyFor(cluster, first.failure!)}` : "";
    super("ETCD_MEMBER_NOT_READY", `${names.join(", ")} cannot start: ${withAdvice(cluster, first)}${remedy}`);
  }
}

function hasFailed(pod: LivePod): boolean {
  return isStuck(pod) || (isFailing(pod) && !pod.starting);
}

async function followersFirst(cluster: Cluster, pods: LivePod[]): Promise<LivePod[]> {
  const vitals = await Promise.all(pods.map((pod) => cluster.vitals(pod).catch(tolerate("no-answer"))));
  return [...pods.filter((_, index) => !vitals[index]?.leads), ...pods.filter((_, index) => vitals[index]?.leads)];
}

interface RollbackTarget {
  manifest: KubeObject;
  /** A pod that has served with it. */
  witness: LivePod;
  members: string[];
}

/** Gives members that cannot start on a new template the former one, so that a failed update leaves no member down. */
export class Rollback {
  private readonly failures: FailureWatch;
  /** The last pod that was seen serving with another template, and whether its etcd was of the new release. */
  private served: { pod: LivePod; isSameRelease: boolean } | undefined;
  /** The revision of the new template; absent until it is set. */
  private revision: string | undefined;

  constructor(
    private readonly cluster: Cluster,
    private readonly next: KubeObject,
    private readonly history: History,
    private readonly journal: Journal,
  ) {
    this.failures = new FailureWatch(cluster);
  }

  /** To be called with each observation once the template is set. Throws `CannotStart` if it is time to go back. */
  watch(revision: string, pods: LivePod[], versions?: LiveVersions): void {
    this.revision = revision;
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
    if (failed.length > 0 && this.wayBack(pods)) throw new CannotStart(this.cluster, failed);
  }

  /** Goes back if that is safe and may help. Returns the error, with what has become of the members. */
  async after(error: unknown): Promise<unknown> {
    const isOverdue = error instanceof DeadlineError && !isFailure(error.cause, "unreached");
    if (!isOverdue && !(error instanceof CannotStart)) return error;
    const { template } = this.cluster.platform.words;
    try {
      const pods = await this.cluster.pods();
      const stuck = pods.filter((pod) => pod.revision === this.revision && isStuck(pod));
      if (stuck.length > 0 && error.failureCode === "ETCD_MEMBER_NOT_READY")
        error.message = new CannotStart(this.cluster, stuck).message;
      const way = this.wayBack(pods);
      if (!way) return this.withAdvice(error, pods);
      const members = await this.goBack(way);
      error.message += `\nThe update has given ${members.join(", ")} the former ${template} again, and all members serve. Each update with this config tries the new one again`;
    } catch (second) {
      error.message += `\nThe former ${template} has not helped: ${failedStep(second).message}`;
    }
    return error;
  }

  private wayBack(pods: LivePod[]): RollbackTarget | undefined {
    const { served, revision } = this;
    const updated = pods.filter((pod) => pod.revision === revision);
    const failed = updated.filter(hasFailed);
    const members = [...failed.map(({ name }) => name), ...this.withoutPod(pods)].sort();
    if (!served || members.length === 0) return undefined;
    // Members that have changed their scheme could not be found if their pods came back with the former one.
    const schemeOf = ({ annotations }: LivePod): string => peerScheme(stageOf(annotations) ?? PLAIN);
    if (updated.some((pod) => !failed.includes(pod) && schemeOf(pod) !== schemeOf(served.pod))) return undefined;
    // Once every member has run a newer release, etcd may have migrated the data.
    const hasRun = failed.some(({ exit, running }) => exit || running);
    if (hasRun && !served.isSameRelease && !pods.some((pod) => pod.revision === served.pod.revision)) return undefined;
    const manifest = formerTemplate(this.history, served.pod, this.next);
    return manifest && { manifest, members, witness: served.pod };
  }

  private withoutPod(pods: LivePod[]): string[] {
    const { spec, platform } = this.cluster;
    const all = Array.from({ length: spec.replicas }, (_, ordinal) => memberName(spec, ordinal));
    return platform.recreatesMembers ? all.filter((name) => !pods.some((pod) => pod.name === name)) : [];
  }

  /** Returns the members that have gone back, which include those that begin to fail meanwhile. */
  private async goBack({ manifest, members, witness }: RollbackTarget): Promise<string[]> {
    const { cluster } = this;
    const { template } = cluster.platform.words;
    cluster.ports.report.progress?.(
      `${members.join(", ")} cannot start, so the update restores the former ${template}`,
    );
    refuseForeignTemplate(await cluster.workload(), this.revision!);
    await cluster.retry(`the former ${template} to be set`, () => cluster.platform.members.setTemplate(manifest));
    const workload = await awaitTemplate(cluster);
    const stopped = new Map<string, string>();
    const awaited = new Set<string>();
    for (;;) {
      const coming = await cluster.wait("ETCD_QUORUM_AT_RISK", "the cluster to be healthy", async () => {
        const pods = await cluster.pods();
        const failed = pods.filter(
          (pod) =>
            pod.revision === this.revision &&
            stopped.get(pod.name) !== pod.uid &&
            (hasFailed(pod) || (members.includes(pod.name) && !pod.ready)),
        );
        const obstacle = await this.stopNext(failed, workload, stopped);
        const names = [...stopped.keys()].filter((name) => !awaited.has(name));
        if (obstacle) return obstacle;
        return names.length > 0 ? { done: names } : ((await new HealthCheck(cluster).problem()) ?? { done: [] });
      });
      if (coming.length === 0) return [...new Set([...members, ...awaited])].sort();
      for (const name of coming) {
        await awaitNewPod(
          cluster,
          { name, uid: stopped.get(name) },
          workload.updateRevision,
          stageOf(witness.annotations)!,
        );
        awaited.add(name);
      }
    }
  }

  /** Stops all that are down, or else one whose etcd runs. `stopped` gets their uids. Returns what there is to wait for. */
  private async stopNext(
    failed: LivePod[],
    workload: LiveWorkload,
    stopped: Map<string, string>,
  ): Promise<string | undefined> {
    const { cluster, journal } = this;
    const kept = await Promise.all(failed.map((pod) => keepsVolume(cluster, pod)));
    const pods = failed.filter((_, index) => kept[index]);
    const down = pods.filter((pod) => !mayVote(pod));
    for (const pod of down.length > 0 ? down : (await followersFirst(cluster, pods)).slice(0, 1)) {
      const obstacle = await tryStop(cluster, { reason: "rollback", pod, workload, journal });
      if (obstacle) return `${pod.name} cannot restart yet: ${obstacle}`;
      stopped.set(pod.name, pod.uid);
    }
    // One that crashes in turns runs at this moment, and the others may need it for their quorum.
    const crashing = pods.find((pod) => !stopped.has(pod.name) && !pod.failure?.isSidecar);
    return crashing && `${crashing.name} has not restarted yet`;
  }

  private withAdvice(error: FatalError, pods: LivePod[]): FatalError {
    const down = pods.filter(({ ready, exit = "other" }) => !ready && exit === "other").map(({ name }) => name);
    const [name, ...others] = [...down, ...this.withoutPod(pods)];
    if (error.failureCode === "ETCD_MEMBER_NOT_READY" && name && others.length === 0)
      error.message += `\nNo other member restarts until ${name} is back. Remove the cause, or revert the config and run pulumi up, which first gives ${name} its former ${this.cluster.platform.words.template}`;
    return error;
  }
}
