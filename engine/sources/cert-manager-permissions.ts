import { type EtcdSpec, type IssuerSpec, ownIssuerOf } from "../../config";
import type { RbacPermission } from "../ports";

/** Verbs that Pulumi needs to create an object by server-side apply, to change it, and to wait until it is deleted. */
export const OBJECT = ["get", "list", "watch", "create", "patch", "delete"];

/** Permissions that only clusters with certificates from cert-manager need. */
export function certManagerPermissions(spec: EtcdSpec): RbacPermission[] {
  const here = (resource: string, verbs: string[]) =>
    verbs.map((verb) => ({ group: "cert-manager.io", resource, verb, namespace: spec.namespace }));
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
  const all = (resource: string): RbacPermission[] =>
    OBJECT.map((verb) => ({ group: "cert-manager.io", resource, verb }));
  const here = [
    ...all("certificates"),
    ...all("issuers"),
    ...["get", "delete"].map((verb) => ({ group: "", resource: "secrets", verb })),
    // The CA's Secret is deleted only when no pod mounts it.
    { group: "", resource: "pods", verb: "list" },
  ];
  return [
    ...here.map((permission) => ({ ...permission, namespace })),
    ...(kind === "ClusterIssuer" ? all("clusterissuers") : []),
  ];
}

/** Issuer kinds that the spec does not use need no permission: they are read only to improve an error message. */
function issuerPermissions({ namespace, tls }: EtcdSpec): RbacPermission[] {
  const kinds = new Set((tls?.certificates ?? []).map(({ issuerRef: ref }) => ref && `${ref.apiGroup} ${ref.kind}`));
  return [
    ...(kinds.has("cert-manager.io Issuer")
      ? [{ group: "cert-manager.io", resource: "issuers", verb: "get", namespace }]
      : []),
    ...(kinds.has("cert-manager.io ClusterIssuer")
      ? [{ group: "cert-manager.io", resource: "clusterissuers", verb: "get" }]
      : []),
  ];
}
