import type { EtcdSpec } from "../../config";
import { predictTrustExpiry, readableLifetimes } from "../checks";
import { Cluster } from "../cluster";
import type { KubePorts } from "../ports";
import type { DriverPorts } from "./access";
import { type Dates, type Finish, type FinishRequest, finishUpdate, readDates } from "./finish";
import { keptBundle } from "./renewals";
import { type ClusterStatus, reportStatus, type StatusRequest } from "./status";

/* The members after both halves on Kubernetes, or instead of them if there is no work. */

export { type FoundTrustExpiry, isStale } from "./expiry";

/** The status, and the outputs that a preview can predict because the update keeps the trust bundle. */
export async function check(
  ports: DriverPorts,
  spec: EtcdSpec,
  request: StatusRequest,
): Promise<ClusterStatus & { predicted: object }> {
  const cluster = new Cluster(ports, spec);
  const { renewals } = request;
  const predict = async (): Promise<object> => {
    const caBundle = await keptBundle(cluster, renewals);
    if (!caBundle || !renewals) return {};
    return { caBundle, comingHorizon: predictTrustExpiry(cluster, await readableLifetimes(cluster), renewals) };
  };
  const [predicted, status] = await Promise.all([predict(), reportStatus(cluster, request)]);
  return { ...status, predicted };
}

export function finish(ports: DriverPorts, spec: EtcdSpec, request: FinishRequest): Promise<Finish> {
  return finishUpdate(new Cluster(ports, spec), request);
}

export function dates(ports: KubePorts, spec: EtcdSpec): Promise<Dates> {
  return readDates(new Cluster(ports, spec));
}
