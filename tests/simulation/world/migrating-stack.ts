import type { EtcdSpec } from "../../../config";
import { claimNames, PEER_SCHEME } from "../../../engine/data";
import type { Ports } from "../../../engine/ports";
import { EngineKilled } from "./faults";
import { Deployment, DynamicState } from "./pulumi";
import { Scenario } from "./scenario";

/** A stack with the resource Migration, which can be destroyed. */
export class MigratingStack extends Scenario {
  readonly migration = new DynamicState();

  constructor(spec: EtcdSpec, old: number) {
    super(spec, { old, ...(spec.tls && { oldCa: "ca-a" }) });
    this.world.timeline.advance(30_000);
  }

  async up(spec: EtcdSpec): Promise<void> {
    await this.faults.run(async (ports) => {
      const run = new Deployment(ports, this.migration, false);
      if (spec.migrate) await run.declare("migration", { spec });
      await this.once(spec);
      await run.deleteOthers();
    });
  }

  /** Deletes the resources from Membership down to Migration. */
  async destroy(): Promise<void> {
    for (const key of ["membership ", "rollout "]) await this.delete(this.state.dynamic, key);
    await this.delete(this.migration, "migration ");
  }

  /** Runs something in which a kill may come. */
  async survive(run: Promise<void>): Promise<void> {
    await run.catch((error: Error) => {
      if (!(error instanceof EngineKilled)) throw error;
      this.failures.push("killed");
    });
  }

  deleteWorkload(): void {
    for (const pod of this.world.pods) this.world.deletePod(pod);
    this.world.workload = undefined;
  }

  /** What is left if the members were deleted without leaving. */
  abandon(spec: EtcdSpec): void {
    const annotations = { [PEER_SCHEME]: spec.tls ? "https" : "http" };
    for (const name of claimNames(spec)) {
      const claim = this.world.volumes.object(name)!;
      this.world.surroundings.set(`${claim.kind}/${name}`, { ...claim, metadata: { name, annotations } });
    }
    // These copies of the PVCs never get the annotations that an update writes.
    this.leavesWork = true;
    this.deleteWorkload();
    // The next update creates the Services before it asks for them.
    this.world.hadWorkload = false;
    for (const key of ["membership ", "rollout "]) this.state.dynamic.resources.delete(key);
    this.world.timeline.advance(10_000);
  }

  private async delete(state: DynamicState, key: string): Promise<void> {
    const recorded = state.resources.get(key);
    if (!recorded) return;
    const alone = new DynamicState();
    alone.record(key, recorded);
    await this.faults.run((ports) => new Deployment(this.deleting(ports), alone, false).deleteOthers());
    state.resources.delete(key);
  }

  /** Other updates must not delete a workload with pods. */
  private deleting(ports: Ports): Ports {
    const remove: Ports["kube"]["delete"] = async (apiVersion, kind, namespace, name) => {
      if (kind !== "StatefulSet") return ports.kube.delete(apiVersion, kind, namespace, name);
      if (this.world.raft.members.some(({ isOld }) => !isOld))
        this.invariants.fail("members stop before they have left");
      this.deleteWorkload();
    };
    return { ...ports, kube: { ...ports.kube, delete: remove } };
  }
}
