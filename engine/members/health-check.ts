import type { Cluster } from "../cluster";
import type { LivePod } from "../ports";
import { type ClusterHealth, readHealth } from "./health";
import { missingLinksWithout } from "./links";
import { stalledRenewalsWithout } from "./renewals";

/** How long a healthy verdict stays valid. Registrations and blocked evictions can take longer, and then check again. */
const HOLDS_MS = 2000;

/** Queries the members. `exempt` is a member that need not be healthy, because the step acts on it. */
export type HealthReader = (exempt?: string) => Promise<ClusterHealth>;

/** Returns why the other members cannot do without this one right now, if there is a reason. */
type StopCheck = (cluster: Cluster, verdict: ClusterHealth, name: string) => Promise<string | undefined>;

interface HealthyMoment {
  verdict: ClusterHealth;
  exempt: string | undefined;
  at: number;
  /** The member for which each check has passed. */
  passed: Map<StopCheck, string>;
}

/** The health check that precedes a change. Its methods return a healthy verdict, or the reason to wait. */
export class HealthCheck {
  private last: HealthyMoment | undefined;

  /** Pass `read` for an operation that tolerates an alarm, or members that are down. */
  constructor(
    readonly cluster: Cluster,
    private readonly read: HealthReader = (exempt) => readHealth(cluster, exempt),
  ) {}

  async ask(exempt?: string): Promise<ClusterHealth | string> {
    const { last } = this;
    if (last && last.exempt === exempt && this.now() - last.at <= HOLDS_MS) return last.verdict;
    return this.keep(await this.read(exempt), exempt);
  }

  /** For a wait: renews a verdict early, so that it is still valid when the wait ends. */
  keepValid(): Promise<ClusterHealth | string> {
    if (this.last && this.now() - this.last.at > HOLDS_MS / 2) this.forget();
    return this.ask();
  }

  /** Use before a running member stops or pauses: the others must reach each other and take over its clients' leases. */
  askWithout(name: string, exempt?: string): Promise<ClusterHealth | string> {
    return this.askAbout(name, exempt, [missingLinksWithout, stalledRenewalsWithout]);
  }

  /** Like `askWithout`, but checks only that the other members reach each other. */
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

  /** Caches a verdict that the caller has just obtained. */
  keep(verdict: ClusterHealth, exempt?: string): ClusterHealth | string {
    this.last = verdict.isHealthy ? { verdict, exempt, at: this.now(), passed: new Map() } : undefined;
    return verdict.isHealthy ? verdict : verdict.reasons.join("; ");
  }

  /** Call this when the members change. */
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

/** A health check of etcd alone: it queries every running member, whatever the state of its sidecars. */
export function votingHealth(cluster: Cluster): HealthCheck {
  return new HealthCheck(cluster, async (exempt) => {
    const [workload, pods] = await Promise.all([cluster.workload(), cluster.pods()]);
    return readHealth(cluster, exempt, [], [], {
      workload,
      pods: pods.map((pod) => ({ ...pod, ready: mayVote(pod) })),
    });
  });
}
