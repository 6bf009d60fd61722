import type { Cluster } from "../cluster";
import { evaluateGate, type Verdict } from "./gate";
import { missingLinksWithout } from "./links";

/** An open gate is valid for this time. Registrations and a blocked eviction can take longer; it is then asked again. */
const HOLDS_MS = 2000;

/** Asks the gate. `exempt`: a member that need not be healthy, because the step is about it. */
export type Gate = (exempt?: string) => Promise<Verdict>;

interface Opening {
  verdict: Verdict;
  exempt: string | undefined;
  at: number;
  /** The member without which the others were found connected. */
  mayStop?: string;
}

/** The health check before a change. Its methods return the open gate's verdict, or what there is to wait for. */
export class HealthCheck {
  private last: Opening | undefined;

  /** `gate`: for an operation that tolerates an alarm, or members that are down. */
  constructor(
    readonly cluster: Cluster,
    private readonly gate: Gate = (exempt) => evaluateGate(cluster, exempt),
  ) {}

  async ask(exempt?: string): Promise<Verdict | string> {
    const { last } = this;
    if (last && last.exempt === exempt && this.now() - last.at <= HOLDS_MS) return last.verdict;
    return this.keep(await this.gate(exempt), exempt);
  }

  /** Before a running member stops or pauses: whichever of the others leads next must reach all of them. */
  async askWithout(name: string, exempt?: string): Promise<Verdict | string> {
    const verdict = await this.ask(exempt);
    const { last } = this;
    if (typeof verdict === "string" || !last || last.mayStop === name) return verdict;
    const missing = await missingLinksWithout(this.cluster, verdict, name);
    if (missing) this.forget();
    else last.mayStop = name;
    return missing ?? verdict;
  }

  /** Takes a verdict that the caller has just got. */
  keep(verdict: Verdict, exempt?: string): Verdict | string {
    this.last = verdict.open ? { verdict, exempt, at: this.now() } : undefined;
    return verdict.open ? verdict : verdict.reasons.join("; ");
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
