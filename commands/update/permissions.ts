import { type EtcdSpec, same } from "../../config";
import { restartPermissions } from "../../engine/driver";
import type { RbacPermission } from "../../engine/ports";

/** The resources that only the user's pipeline writes. docs/gitops.md lists them. */
export const APPLIED = [
  "services",
  "poddisruptionbudgets",
  "networkpolicies",
  "podmonitors",
  "prometheusrules",
  "cronjobs",
  "issuers",
  "statefulsets",
  "petsets",
];

/** Whether the command needs a permission of a Pulumi update. `finished`: the config of the last update. */
export function isNeeded({ resource, verb }: RbacPermission, spec: EtcdSpec, finished: EtcdSpec): boolean {
  if (resource === "namespaces") return false;
  if (verb === "get") return true;
  // The update tests an issuer or a new request with a Certificate of its own, and annotates those that it rotates.
  if (resource === "certificates") return verb === "list" || !spec.tls?.issuer || !same(finished.tls, spec.tls);
  return (
    !APPLIED.includes(resource) ||
    restartPermissions(spec).some((each) => same([each.resource, each.verb], [resource, verb]))
  );
}
