import type * as pulumi from "@pulumi/pulumi";
import type { EtcdSpec } from "../../config";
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

/**
 * The spec of the last finished update, if it had a snapshot to restore. Membership stays in the state when a refresh
 * finds no cluster.
 */
export async function lastRestoreOf(cluster: pulumi.Resource): Promise<EtcdSpec | undefined> {
  const [last] = await recordedChildren<{ spec?: EtcdSpec }>(cluster, "pulumi-nodejs:dynamic/etcd:Membership");
  return last?.spec?.backup?.restore ? last.spec : undefined;
}

/** The clients' certificates and the revocation list as of the last finished update, for a cluster that has lost them. */
export async function lastRevocationsOf(cluster: pulumi.Resource): Promise<unknown> {
  const [last] = await recordedChildren<{ revocations?: unknown }>(cluster, "pulumi-nodejs:dynamic/etcd:Membership");
  return last?.revocations;
}

/** The versions of the Secrets from which the users' passwords were last set. */
export async function lastPasswordsOf(cluster: pulumi.Resource): Promise<unknown> {
  const [last] = await recordedChildren<{ secrets?: unknown }>(cluster, "pulumi-nodejs:dynamic/etcd:Authentication");
  return last?.secrets;
}
