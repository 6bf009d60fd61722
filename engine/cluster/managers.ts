import type { KubeObject } from "../../manifests";
import type { ManagedFields } from "../ports";

export function managersOf({ metadata }: KubeObject): ManagedFields[] {
  return (metadata as { managedFields?: ManagedFields[] }).managedFields ?? [];
}
