import { terms } from "../../config";
import type { KubeObject } from "../../manifests";
import type { KubePorts } from "../ports";

/** Lists the Pulumi-managed objects that somebody has deleted, with the fix. Pulumi itself notices that only in a refresh. */
export async function deletedObjects({ kube }: KubePorts, objects: KubeObject[]): Promise<string[]> {
  const live = await Promise.all(
    objects.map(({ apiVersion, kind, metadata }) => kube.get(apiVersion, kind, metadata.namespace, metadata.name)),
  );
  return objects
    .filter((_, index) => !live[index])
    .map(({ kind, metadata: { namespace, name } }) => {
      return `${kind} ${namespace ? `${namespace}/` : ""}${name} does not exist. Run ${terms().reapply}, which creates it again`;
    });
}
