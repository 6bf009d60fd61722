import type * as pulumi from "@pulumi/pulumi";
import { maintainsUsers } from "../../config";
import type { ClusterArgs } from "../arguments/cluster-args";
import { Authentication, type Membership, type Place } from "../resources/dynamic";

/** Declares the users, if the config asks for them. They follow the members: etcd is asked when the walk has ended. */
export function declareAuthentication(
  { name, parent, connection }: Place,
  cluster: ClusterArgs,
  membership: Membership,
): pulumi.Resource[] {
  if (!maintainsUsers(cluster.shape)) return [];
  return [
    new Authentication(
      name,
      { spec: cluster.spec, awaits: cluster.awaits },
      { parent, connection, dependsOn: [membership] },
    ),
  ];
}
