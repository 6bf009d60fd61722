import type * as pulumi from "@pulumi/pulumi";
import type { EtcdSpec } from "../../config";
import { type Request, withDestructive } from "../../engine";
import type { LastSpec } from "../arguments/fixed-values";
import { recordedChildren } from "../resources/recorded-children";

/** The spec of the cluster's last update, or as much of it as the state has. */
export async function lastSpecOf(cluster: pulumi.Resource): Promise<LastSpec> {
  const [[rollout], [identity]] = await Promise.all([
    recordedChildren<{ spec?: LastSpec }>(cluster, "pulumi-nodejs:dynamic/etcd:Rollout"),
    recordedChildren<{ place?: LastSpec }>(cluster, "pulumi-nodejs:dynamic/etcd:Identity"),
  ]);
  return rollout?.spec ?? identity?.place ?? {};
}

/** The destructive requests of the last finished update. Membership stays in the state when a refresh finds no cluster. */
export async function usedRequestsOf(cluster: pulumi.Resource): Promise<Request[] | undefined> {
  const [last] = await recordedChildren<{ spec?: EtcdSpec }>(cluster, "pulumi-nodejs:dynamic/etcd:Membership");
  const requests = last?.spec?.rollout ? withDestructive([], last.spec) : [];
  return requests.length > 0 ? requests : undefined;
}
