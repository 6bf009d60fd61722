import type { RbacPermission } from "../../ports";
import type { ApiClient } from "./api-client";

interface ResourceRule {
  verbs: string[];
  apiGroups?: string[];
  resources?: string[];
  resourceNames?: string[];
}

/**
 * The permissions that the user of the kubeconfig context lacks.
 *
 * One review per namespace returns the user's rules there. The answer may be incomplete, because authorizers other than
 * RBAC need not list their rules, so every permission that no rule covers is reviewed separately. Every user may create
 * both kinds of review (`system:basic-user`).
 *
 * @throws KubeError
 */
export async function missingPermissions(api: ApiClient, permissions: RbacPermission[]): Promise<RbacPermission[]> {
  const namespaces = [...new Set(permissions.flatMap(({ namespace }) => namespace ?? []))];
  const known = new Map<string, ResourceRule[]>();
  await Promise.all(namespaces.map(async (namespace) => known.set(namespace, await rulesIn(api, namespace))));
  const unsure = permissions.filter((permission) => !covers(known.get(permission.namespace ?? "") ?? [], permission));
  const allowed = await Promise.all(unsure.map((permission) => isAllowed(api, permission)));
  return unsure.filter((_, i) => !allowed[i]);
}

async function rulesIn(api: ApiClient, namespace: string): Promise<ResourceRule[]> {
  return (await review(api, "SelfSubjectRulesReview", { namespace }, namespace))?.resourceRules ?? [];
}

async function isAllowed(api: ApiClient, { group, resource, verb, namespace }: RbacPermission): Promise<boolean> {
  const [name, subresource] = resource.split("/");
  const resourceAttributes = { group, resource: name, subresource, verb, namespace };
  const status = await review(api, "SelfSubjectAccessReview", { resourceAttributes }, `${verb} ${resource}`);
  return status?.allowed === true;
}

async function review(api: ApiClient, kind: string, spec: object, subject: string) {
  const answer = await api.request<{ status?: { resourceRules?: ResourceRule[]; allowed?: boolean } }>({
    method: "POST",
    path: `/apis/authorization.k8s.io/v1/${kind.toLowerCase()}s`,
    body: { apiVersion: "authorization.k8s.io/v1", kind, spec },
    verb: "create",
    object: `${kind} for ${subject}`,
  });
  return answer.status;
}

/** A rule with `resourceNames` does not cover all objects of the resource. */
function covers(rules: ResourceRule[], { group, resource, verb }: RbacPermission): boolean {
  const has = (list: string[] | undefined, wanted: string) => list?.includes("*") || list?.includes(wanted);
  return rules.some(
    (rule) =>
      !rule.resourceNames?.length &&
      has(rule.apiGroups, group) &&
      has(rule.resources, resource) &&
      has(rule.verbs, verb),
  );
}
