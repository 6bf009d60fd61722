import { type Cluster, isOnHosts } from "../../cluster";
import { ON_HOSTS } from "./on-hosts";
import { ON_KUBERNETES } from "./on-kubernetes";
import type { Site } from "./site";

export function siteOf(cluster: Cluster): Site {
  return isOnHosts(cluster) ? ON_HOSTS : ON_KUBERNETES;
}
