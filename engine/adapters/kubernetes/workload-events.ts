import { hostname } from "node:os";
import { WORKLOAD_API_VERSION } from "../../../manifests";
import type { Clock, EventPort, WorkloadEvent, WorkloadPlace } from "../../ports";
import { within } from "../within";
import type { KubeAdapter } from "./kube";

const COMPONENT = "pulumi-etcd";

/** How long a failed update waits for its last Event to be written. */
const TIME_LIMIT_MS = 3_000;

/** The API server accepts longer messages, but `kubectl describe` prints each on one line. */
const MESSAGE_LENGTH = 1_000;

/**
 * Writes Events as Kubernetes' own controllers do: `kubectl describe` sorts them by `lastTimestamp`, which Events of
 * events.k8s.io/v1 do not have.
 */
export class WorkloadEvents implements EventPort {
  /** When the last Event was written, in microseconds since 1970. */
  private last = 0;

  constructor(
    private readonly kube: Pick<KubeAdapter, "workload" | "create">,
    private readonly clock: Pick<Clock, "now">,
    private readonly timeLimitMs = TIME_LIMIT_MS,
  ) {}

  async write(place: WorkloadPlace, event: WorkloadEvent): Promise<void> {
    const at = this.clock.now();
    // Make the names sort in Event order, because `lastTimestamp` has only whole seconds.
    this.last = Math.max(Math.round(at * 1000), this.last + 1);
    const name = `${place.name}.${this.last.toString(16)}`;
    const late = () => new Error("the Event was not written in time");
    await within(this.timeLimitMs, this.create(place, event, name, at), late).catch(() => {
      // Events are optional: the user may lack permission to create them, and the update has its own log.
    });
  }

  private async create(place: WorkloadPlace, event: WorkloadEvent, eventName: string, at: number): Promise<void> {
    const live = await this.kube.workload(place);
    if (!live || live.kind === "HostSet") return;
    const { namespace, name } = place;
    const time = `${new Date(at).toISOString().slice(0, 19)}Z`;
    await this.kube.create({
      apiVersion: "v1",
      kind: "Event",
      metadata: { name: eventName, namespace, ...place.commonMetadata },
      involvedObject: { apiVersion: WORKLOAD_API_VERSION[live.kind], kind: live.kind, namespace, name, uid: live.uid },
      type: event.type,
      reason: event.reason,
      message: event.message.length > MESSAGE_LENGTH ? `${event.message.slice(0, MESSAGE_LENGTH)}...` : event.message,
      source: { component: COMPONENT, host: hostname() },
      reportingComponent: COMPONENT,
      reportingInstance: hostname(),
      firstTimestamp: time,
      lastTimestamp: time,
      count: 1,
    });
  }
}
