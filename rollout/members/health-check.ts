import type { Cluster } from "../cluster";
import { readHealth, type Verdict } from "./health";
import { missingLinksWithout } from "./links";
import { stalledRenewalsWithout } from "./renewals";

/** A healthy verdict holds for this time. Registrations and a blocked eviction can take longer; it is then asked again. */
const HOLDS_MS = 2000;

/** Asks the members. `exempt`: a member that need not be healthy, because the step is about it. */
export type HealthReader = (exempt?: string) => Promise<Verdict>;

interface HealthyMoment {
  verdict: Verdict;
  exempt: string | undefined;
  at: number;
  /** The member without which the others were found connected. */
  mayStop?: string;
}

/** The health check before a change. Its methods return a healthy verdict, or what there is to wait for. */
export class HealthCheck {
  private last: HealthyMoment | undefined;

  /** `read`: for an operation that tolerates an alarm, or members that are down. */
  constructor(
    readonly cluster: Cluster,
    private readonly read: HealthReader = (exempt) => readHealth(cluster, exempt),
  ) {}

  async ask(exempt?: string): Promise<Verdict | string> {
    const { last } = this;
    if (last && last.exempt === exempt && this.now() - last.at <= HOLDS_MS) return last.verdict;
    return this.keep(await this.read(exempt), exempt);
  }

  /** Before a running member stops or pauses: the others must reach each other, and take over the leases of its clients. */
  async askWithout(name: string, exempt?: string): Promise<Verdict | string> {
    const verdict = await this.ask(exempt);
    const { last } = this;
    if (typeof verdict === "string" || !last || last.mayStop === name) return verdict;
    const missing =
      (await missingLinksWithout(this.cluster, verdict, name)) ??
      (await stalledRenewalsWithout(this.cluster, verdict, name));
    if (missing) this.forget();
    else last.mayStop = name;
    return missing ?? verdict;
  }

  /** Takes a verdict that the caller has just got. */
  keep(verdict: Verdict, exempt?: string): Verdict | string {
    this.last = verdict.isHealthy ? { verdict, exempt, at: this.now() } : undefined;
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
