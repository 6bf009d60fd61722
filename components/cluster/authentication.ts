import type * as pulumi from "@pulumi/pulumi";
import { maintainsUsers } from "../../config";
import type { ClusterArgs } from "../arguments/cluster-args";
import { Authentication, type ChildContext, type Membership } from "../resources/dynamic";

/** Declares etcd's users, if configured. They are applied after Membership, when the rollout has finished. */
export function declareAuthentication(
  { name, parent, connection }: ChildContext,
  cluster: ClusterArgs,
  membership: Membership,
): pulumi.Resource[] {
  if (!maintainsUsers(cluster.withPlaceholders)) return [];
  return [
    new Authentication(
      name,
      { spec: cluster.spec, sketch: cluster.withUnknownsMarked, awaits: cluster.awaits },
      { parent, connection, dependsOn: [membership] },
    ),
  ];
}
