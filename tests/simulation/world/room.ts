import { KubeError } from "../../../engine/adapters/kubernetes/error";
import type { KubeObject } from "../../../manifests";
import type { World } from "./world";

export const NODE = "node";

export type Closure = "quota" | "policy" | "cordon" | "taint" | "budget";

/** Whether Kubernetes has room for a member's next pod: each closure lasts for a while, and leaves running pods alone. */
export class Room {
  private readonly closures = new Map<Closure, { from: number; until: number }>();

  constructor(private readonly world: World) {}

  close(closure: Closure, ms: number): void {
    const from = this.has(closure) ? this.closures.get(closure)!.from : this.world.now();
    this.closures.set(closure, { from, until: this.world.now() + ms });
  }

  open(): void {
    this.closures.clear();
  }

  /** `forMs`: only if it has lasted that long already. */
  has(closure: Closure, forMs = 0): boolean {
    const { from = 0, until = 0 } = this.closures.get(closure) ?? {};
    return this.world.now() >= from + forMs && this.world.now() < until;
  }

  /** Why a pod that is made now would not run. */
  refusal(forMs = 0): Closure | undefined {
    return (["quota", "policy", "cordon", "taint"] as const).find((closure) => this.has(closure, forMs));
  }

  /** A dry run. */
  admit(pod: KubeObject): KubeObject {
    const refuse = (reason: "Forbidden" | "Invalid", detail: string) => {
      throw new KubeError({ reason, detail, server: "simulated", verb: "apply", object: "Pod" });
    };
    if (this.has("policy")) refuse("Invalid", "ValidatingAdmissionPolicy 'freeze' denied request");
    if (this.has("quota")) refuse("Forbidden", "exceeded quota: team, requested: pods=1");
    return pod;
  }

  quotas(): KubeObject[] {
    if (!this.has("quota")) return [];
    const status = { hard: { pods: "0" }, used: { pods: String(this.world.pods.length) } };
    return [{ apiVersion: "v1", kind: "ResourceQuota", metadata: { name: "team" }, status }];
  }

  node(): KubeObject {
    const taints = this.has("taint") ? [{ key: "maintenance", effect: "NoSchedule" }] : [];
    return {
      apiVersion: "v1",
      kind: "Node",
      metadata: { name: NODE, labels: { "topology.kubernetes.io/zone": "a" } },
      spec: { unschedulable: this.has("cordon"), taints },
    };
  }

  budgets(): KubeObject[] {
    const names = [
      ...(this.world.budget || this.has("budget") ? [this.world.spec.name] : []),
      ...(this.has("budget") ? ["platform"] : []),
    ];
    return names.map((name) => ({
      apiVersion: "policy/v1",
      kind: "PodDisruptionBudget",
      metadata: { name },
      spec: { selector: {} },
    }));
  }
}
