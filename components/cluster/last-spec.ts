import type * as pulumi from "@pulumi/pulumi";
import type { LastSpec } from "../arguments/fixed-values";
import { recordedChildren } from "../resources/recorded-children";

/** The spec of a cluster's last update, as far as the state has it. */
export async function lastSpecOf(cluster: pulumi.Resource): Promise<LastSpec> {
  const [[rollout], [identity]] = await Promise.all([
    recordedChildren<{ spec?: LastSpec }>(cluster, "pulumi-nodejs:dynamic/etcd:Rollout"),
    recordedChildren<{ place?: LastSpec }>(cluster, "pulumi-nodejs:dynamic/etcd:Identity"),
  ]);
  return rollout?.spec ?? identity?.place ?? {};
}
