import { type Cluster, isOnHosts, type KubeCluster, type Replacement } from "../../cluster";
import { HostSeat } from "./host-seat";
import { PodSeat } from "./pod-seat";
import type { Seat } from "./seat";

export function seatOf(cluster: Cluster, replacement: Replacement): Seat {
  return isOnHosts(cluster) ? new HostSeat(cluster, replacement) : new PodSeat(cluster as KubeCluster, replacement);
}
