import type { Cluster } from "../cluster";
import type { LivePod } from "../ports";
import { type ClusterHealth, readHealth } from "./health";
import { missingLinksWithout } from "./links";
import { stalledRenewalsWithout } from "./renewals";

/** A healthy verdict holds for this time. Registrations and a blocked eviction can take longer; it is then asked again. */
const HOLDS_MS = 2000;

/** Asks the members. `exempt`: a member that need not be healthy, because the step is about it. */
export type HealthReader = (exempt?: string) => Promise<ClusterHealth>;

/** Why the others cannot do without a member now. */
type StopCheck = (cluster: Cluster, verdict: ClusterHealth, name: string) => Promise<string | undefined>;

interface HealthyMoment {
  verdict: ClusterHealth;
  exempt: string | undefined;
  at: number;
  /** For which member each check has found nothing. */
  passed: Map<StopCheck, string>;
}

/** The health check before a change. Its methods return a healthy verdict, or what there is to wait for. */
export class HealthCheck {
  private last: HealthyMoment | undefined;

  /** `read`: for an operation that tolerates an alarm, or members that are down. */
  constructor(
    readonly cluster: Cluster,
    private readonly read: HealthReader = (exempt) => readHealth(cluster, exempt),
  ) {}

  async ask(exempt?: string): Promise<ClusterHealth | string> {
    const { last } = this;
    if (last && last.exempt === exempt && this.now() - last.at <= HOLDS_MS) return last.verdict;
    return this.keep(await this.read(exempt), exempt);
  }

  /** Before a running member stops or pauses: the others must reach each other, and take over the leases of its clients. */
  askWithout(name: string, exempt?: string): Promise<ClusterHealth | string> {
    return this.askAbout(name, exempt, [missingLinksWithout, stalledRenewalsWithout]);
  }

  /** Only whether they reach each other. */
  askLinksWithout(name: string): Promise<ClusterHealth | string> {
    return this.askAbout(name, undefined, [missingLinksWithout]);
  }

  private async askAbout(
    name: string,
    exempt: string | undefined,
    checks: StopCheck[],
  ): Promise<ClusterHealth | string> {
    const verdict = await this.ask(exempt);
    const { last } = this;
    if (typeof verdict === "string" || !last) return verdict;
    const open = checks.filter((check) => last.passed.get(check) !== name);
    const found = (await Promise.all(open.map((check) => check(this.cluster, verdict, name)))).find(Boolean);
    if (found) this.forget();
    else for (const check of open) last.passed.set(check, name);
    return found ?? verdict;
  }

  /** Takes a verdict that the caller has just got. */
  keep(verdict: ClusterHealth, exempt?: string): ClusterHealth | string {
    this.last = verdict.isHealthy ? { verdict, exempt, at: this.now(), passed: new Map() } : undefined;
    return verdict.isHealthy ? verdict : verdict.reasons.join("; ");
  }

  /** To be called when the members change. */
  forget(): void {
    this.last = undefined;
  }

  /** Why the members are not healthy; undefined if they are. */
  async problem(): Promise<string | undefined> {
    const verdict = await this.ask();
    return typeof verdict === "string" ? verdict : undefined;
  }

  untilHealthy(): Promise<void> {
    return this.cluster.wait(
      "ETCD_QUORUM_AT_RISK",
      "the cluster to be healthy",
      async () => (await this.problem()) ?? { done: undefined },
    );
  }

  private now(): number {
    return this.cluster.ports.clock.monotonic();
  }
}

/** Whether etcd runs in this pod. It may vote then, even if a sidecar keeps the pod from being ready. */
export function mayVote({ running, ready, terminating }: LivePod): boolean {
  return (running || ready) && !terminating;
}

/** The health check of etcd alone: every member that runs is asked, whatever its sidecars do. */
export function votingHealth(cluster: Cluster): HealthCheck {
  return new HealthCheck(cluster, async (exempt) => {
    const [workload, pods] = await Promise.all([cluster.workload(), cluster.pods()]);
    return readHealth(cluster, exempt, [], [], {
      workload,
      pods: pods.map((pod) => ({ ...pod, ready: mayVote(pod) })),
    });
  });
}
