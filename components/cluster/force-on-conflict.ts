import { FOR_PULUMI, type KubeObject, PATCH_FIELD_MANAGER } from "../../manifests";
import type { ChildContext } from "../resources/dynamic";

const FORCE = "pulumi.com/patchForce";

/**
 * Forces the server-side apply if another tool owns fields of the workload. The update reclaims these fields, but
 * without the annotation its preview would fail on the conflicts. Only the manager that has reclaimed a field can remove it.
 */
export function withForceOnConflict(object: KubeObject, { first }: Pick<ChildContext, "first">): KubeObject {
  const { contested } = first!;
  const own = object.metadata.annotations;
  const annotations: unknown = own?.[PATCH_FIELD_MANAGER]
    ? { ...own, [FORCE]: contested.apply((is) => (is ? "true" : undefined)) }
    : contested.apply((is) => (is ? { ...FOR_PULUMI, ...own, [FORCE]: "true" } : own));
  return { ...object, metadata: { ...object.metadata, annotations: annotations as typeof own } };
}
