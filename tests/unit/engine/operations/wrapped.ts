import type { EtcdSpec } from "../../../../config";
import type { Ports } from "../../../../engine/ports";
import { type Scenario, up } from "../../../simulation/world";
import { override } from "../../../simulation/world/override";
import type { UpdateResult } from "../../../simulation/world/program";

export type Wrap = (ports: Ports) => { kube?: Partial<Ports["kube"]>; etcd?: Partial<Ports["etcd"]> };

/** One `pulumi up`, or another command, in which some calls have other answers than those of the world. */
export function upWith(scenario: Scenario, spec: EtcdSpec, wrap: Wrap, command = up): Promise<UpdateResult> {
  return scenario.faults.run((ports) => {
    const { kube = {}, etcd = {} } = wrap(ports);
    return command(
      { ...ports, kube: override(ports.kube, kube), etcd: override(ports.etcd, etcd) },
      spec,
      scenario.state,
    );
  });
}

export function replacing(spec: EtcdSpec, replace: string): EtcdSpec {
  return { ...spec, rollout: { ...spec.rollout, replace } };
}

export function memberIds({ world }: Scenario): string[] {
  return world.raft.members.map(({ id }) => id);
}
