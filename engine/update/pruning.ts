import { againstPruning, FIELD_MANAGER, type KubeObject, neverPruned } from "../../manifests";
import type { KubeCluster } from "../cluster";
import { isForeign, readClaims } from "../data";
import type { KubePort } from "../ports";
import { keptObjects } from "./kept-objects";
import { overriding } from "./overriding";

/** Wraps a port so that Argo CD prunes no object that is written through it. For clusters that Pulumi runs. */
export function unprunedPort(kube: KubePort): KubePort {
  return overriding(kube, {
    create: (object) => kube.create(neverPruned(object)),

    apply(object, options) {
      // Other field managers write single fields, and a pod is only tried.
      const isWhole = (options?.fieldManager ?? FIELD_MANAGER) === FIELD_MANAGER && object.kind !== "Pod";
      return kube.apply(isWhole ? neverPruned(object) : object, options);
    },
  });
}

/**
 * Annotates the objects that controllers or earlier updates have created. With a pipeline, that is only needed for the
 * PVCs: the other objects are in the user's repository, or were annotated when they were written.
 */
export async function keepFromPruning(cluster: KubeCluster, hasPipeline: boolean): Promise<void> {
  const [claims, others] = await Promise.all([readClaims(cluster), hasPipeline ? [] : keptObjects(cluster)]);
  const own = claims.map(({ claim }) => claim).filter((claim) => !isForeign(claim, cluster.spec));
  const annotate = async (object: KubeObject): Promise<void> => {
    const annotations = againstPruning(object.metadata.annotations);
    if (Object.keys(annotations).length > 0) await cluster.ports.kube.patchMetadata(object, { annotations });
  };
  await Promise.all([...own, ...others].map(annotate));
}
