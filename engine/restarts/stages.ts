import type { PlaneStage, Stage } from "../../manifests";

const RANK: Record<PlaneStage, number> = { plain: 0, bridge: 1, tls: 2 };

/** Whether members on these two stages can connect to each other in both directions, as peers and as clients. */
export function adjacent(a: Stage, b: Stage): boolean {
  return Math.abs(RANK[a.peer] - RANK[b.peer]) <= 1 && Math.abs(RANK[a.client] - RANK[b.client]) <= 1;
}

export function sameStage(a: Stage, b: Stage): boolean {
  return a.peer === b.peer && a.client === b.client;
}

/**
 * The stage that each rolling restart leads to, chosen so that no two members are ever more than one stage apart.
 *
 * A single member has no peers, so it goes directly to the target, with one interruption instead of two.
 */
export function stagesBetween(running: Stage[], target: Stage, replicas: number): Stage[] {
  const direct = replicas === 1 || running.every((stage) => adjacent(stage, target));
  return direct ? [target] : [between(running, target), target];
}

/** Bridges both the peer and the client side, except one that is already on target, to avoid needless plaintext. */
function between(running: Stage[], target: Stage): Stage {
  const stageOf = (plane: keyof Stage) =>
    running.every((stage) => stage[plane] === target[plane]) ? target[plane] : "bridge";
  return { peer: stageOf("peer"), client: stageOf("client") };
}
