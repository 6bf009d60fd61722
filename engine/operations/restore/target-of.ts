import { type Cluster, isOnHosts } from "../../cluster";
import { ON_HOSTS } from "./on-hosts";
import { ON_KUBERNETES } from "./on-kubernetes";
import type { RestoreTarget } from "./target";

export function siteOf(cluster: Cluster): RestoreTarget {
  return isOnHosts(cluster) ? ON_HOSTS : ON_KUBERNETES;
}
