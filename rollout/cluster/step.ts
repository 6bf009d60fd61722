import type { Observation } from "./observe";

/**
 * What a step does to clients and data.
 *
 * - `restart`: a member stops and starts again, or a new one takes its place.
 * - `unresponsive`: a member runs, but holds its requests.
 * - `pause`: members stop, and the cluster accepts no writes meanwhile, whatever its size.
 * - `delete-volume`: members lose their volumes.
 * - `replace-data`: the cluster continues with other data.
 */
export type Effect = "none" | "restart" | "unresponsive" | "pause" | "delete-volume" | "replace-data";

/** One step of a plan. */
export interface PlanStep {
  kind: string;
  member?: string;
  /** Instead of `member`, if the effect is on several. */
  members?: string[];
  /** The Certificate that it reissues. */
  certificate?: string;
  /** The workload of a client that it restarts. */
  application?: string;
  /** The member that takes over the leadership. */
  heir?: string;
  /** What a restart achieves, for people. */
  purposes?: string[];
  effect: Effect;
  /** As outputs and Events have it. Released programs read these, so people get `plainText` of it. */
  text: string;
  /** Label of the steps that belong together, such as `pass 1/2` or `restore`. A member restarts once in each. */
  pass?: string;
  /** Number of voters at this step, if the member is one of them while it is away. */
  voters?: number;
  /** Whether the result of the step may call for restarts that are not in the plan. */
  mayRestart?: boolean;
  /** Whether the volumes that it deletes are data directories. */
  onHosts?: true;
}

export function textsOf(steps: PlanStep[]): string[] {
  return steps.map(({ text }) => text);
}

const ROLLING = /^(pass \d+\/\d+|widen|settle|move|repair): /;

/** The label in the text of a step, if it is one of a rolling restart. */
export function rollingLabel(text: string): string | undefined {
  return ROLLING.exec(text)?.[1];
}

/** The text of a step in the words of the guides. */
export function plainText(text: string): string {
  return text
    .replace(ROLLING, "")
    .replace(/^set the member template to .*/, "prepare the members' new settings")
    .replace(/^grow: /, "scale up: ")
    .replace(/^shrink: /, "scale down: ")
    .replace(/: call off (.*), and delete its trial/, ": cancel the request for $1, and delete its test copy");
}

/** Whether writes pause as soon as one of so many voters is away. */
export function needsEveryVoter(voters: number): boolean {
  return voters <= 2;
}

/** The voters that keep clients served, including those of another StatefulSet during a migration. */
export function votersOf({ cluster, members = [] }: Pick<Observation, "cluster" | "members">): number {
  const { replicas } = cluster.spec;
  // The quorum of the others does not help clients of a Service that has a single pod.
  if (replicas === 1) return 1;
  return members.filter(({ isLearner }) => !isLearner).length || replicas;
}
