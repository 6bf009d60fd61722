import { FOR_PULUMI, type KubeObject } from "../../manifests";
import type { Place } from "../resources/dynamic";

const FORCE = "pulumi.com/patchForce";

/** The update takes fields back from other tools, but its preview would already fail on the conflicts. */
export function forcedIfContested(object: KubeObject, { first }: Pick<Place, "first">): KubeObject {
  const { contested } = first!;
  const own = object.metadata.annotations;
  const annotations: unknown = own
    ? { ...own, [FORCE]: contested.apply((is) => (is ? "true" : undefined)) }
    : contested.apply((is) => (is ? { ...FOR_PULUMI, [FORCE]: "true" } : undefined));
  return { ...object, metadata: { ...object.metadata, annotations: annotations as typeof own } };
}
