import { isDeepStrictEqual } from "node:util";
import { type Cluster, early, type Observation } from "../cluster";
import { fixedByRestart } from "../data";
import { readHealth } from "../members";
import { expected, type LivePod, type LiveWorkload } from "../ports";
import type { RestartObservation } from "./decide";
import { memberStates, statesToRestart } from "./member-states";
import { readVersions } from "./versions";

/** If the pods take longer to read, the members' answers are too old to go with them. */
const TOGETHER_MS = 500;

type Answers = Pick<RestartObservation, "members" | "silence" | "versions" | "down" | "health">;

/**
 * Observes the members of a rolling restart. The pods rarely change between two observations, so this queries the
 * members of the last known pods while it reads the pods again, and repeats the queries if the pods have changed.
 */
export class RestartObserver {
  private workload: LiveWorkload | undefined;
  /** As last seen. */
  pods: LivePod[];

  constructor(
    private readonly cluster: Cluster,
    private readonly known: Pick<Observation, "workload" | "pods" | "mustRestart">,
  ) {
    [this.workload, this.pods] = [known.workload, known.pods];
  }

  async observe(templateSet: boolean): Promise<RestartObservation> {
    const { cluster, workload: lastWorkload, pods: lastPods } = this;
    const startedAt = cluster.ports.clock.monotonic();
    const isCalm = isSeen(lastWorkload) && lastPods.every(({ ready, terminating }) => ready && !terminating);
    const guess = isCalm ? early(this.ask(lastWorkload, lastPods)) : undefined;
    const [workload, pods] = await Promise.all([cluster.workload(), cluster.pods()]);
    [this.workload, this.pods] = [workload, pods];
    const isRecent = cluster.ports.clock.monotonic() - startedAt <= TOGETHER_MS;
    const guessed = isRecent && isSeen(workload) && isDeepStrictEqual(pods, lastPods) ? await guess : undefined;
    const { health, members, ...others } = guessed ?? (await this.ask(workload, pods));
    const source = { workload, pods, members: members.length > 0 ? members : undefined };
    const states = statesToRestart(cluster.spec, source, this.known.mustRestart);
    return {
      ...others,
      workload,
      pods,
      members,
      state: { members: states, leader: health.leader, templateSet },
      health: health.seen && workload ? { ...health, seen: { workload, pods } } : health,
    };
  }

  private async ask(workload: LiveWorkload | undefined, pods: LivePod[]): Promise<Answers> {
    const { cluster } = this;
    const listed = early(cluster.members(pods));
    const versions = early(readVersions(cluster, pods));
    const down = await fixedByRestart(
      cluster,
      memberStates(cluster.spec, { pods }).filter(({ ready }) => !ready),
    );
    const health = await readHealth(cluster, down, [], [], { workload, pods, members: listed });
    const answer = await listed.catch((error) => expected(error, "no-answer"));
    const silence = answer instanceof Error && pods.some(({ ready }) => ready) ? answer.message : undefined;
    return { members: answer instanceof Error ? [] : answer, silence, versions: await versions, down, health };
  }
}

/** Whether the controller has seen the workload's newest settings, which is all that the health check asks of it. */
function isSeen(workload: LiveWorkload | undefined): boolean {
  return workload !== undefined && workload.observedGeneration >= workload.generation;
}
