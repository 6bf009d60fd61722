import { type EtcdSpec, type IssuerSpec, ownIssuerOf } from "../../config";
import type { RbacPermission } from "../ports";

/** Verbs that Pulumi needs to create an object by server-side apply, to change it, and to wait until it is deleted. */
export const OBJECT = ["get", "list", "watch", "create", "patch", "delete"];

const GROUP = "cert-manager.io";

/** Without a namespace, they apply to the whole Kubernetes cluster. */
export function permissionsOn(group: string, resource: string, verbs: string[], namespace?: string): RbacPermission[] {
  return verbs.map((verb) => ({ group, resource, verb, ...(namespace && { namespace }) }));
}

/** Permissions that only clusters with certificates from cert-manager need. */
export function certManagerPermissions(spec: EtcdSpec): RbacPermission[] {
  const here = (resource: string, verbs: string[]) => permissionsOn(GROUP, resource, verbs, spec.namespace);
  const own = ownIssuerOf(spec);
  return [
    ...here("certificates", OBJECT),
    ...here("certificates/status", ["update"]),
    ...here("certificaterequests", ["list"]),
    ...issuerPermissions(spec),
    ...(own ? ownIssuerPermissions(own) : []),
  ];
}

/** Permissions to create and delete an issuer with its CA. */
export function ownIssuerPermissions({ namespace, kind }: IssuerSpec): RbacPermission[] {
  return [
    ...permissionsOn(GROUP, "certificates", OBJECT, namespace),
    ...permissionsOn(GROUP, "issuers", OBJECT, namespace),
    ...permissionsOn("", "secrets", ["get", "delete"], namespace),
    // The CA's Secret is deleted only when no pod mounts it.
    ...permissionsOn("", "pods", ["list"], namespace),
    ...(kind === "ClusterIssuer" ? permissionsOn(GROUP, "clusterissuers", OBJECT) : []),
  ];
}

/** Issuer kinds that the spec does not use need no permission: they are read only to improve an error message. */
function issuerPermissions({ namespace, tls }: EtcdSpec): RbacPermission[] {
  const kinds = new Set((tls?.certificates ?? []).map(({ issuerRef: ref }) => ref && `${ref.apiGroup} ${ref.kind}`));
  return [
    ...(kinds.has("cert-manager.io Issuer") ? permissionsOn(GROUP, "issuers", ["get"], namespace) : []),
    ...(kinds.has("cert-manager.io ClusterIssuer") ? permissionsOn(GROUP, "clusterissuers", ["get"]) : []),
  ];
}
