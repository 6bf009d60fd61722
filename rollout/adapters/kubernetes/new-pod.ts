import type { KubeObject } from "../../../manifests";
import { isFailure } from "../../ports";

/**
 * What admission makes of a pod whose name may still be that of its predecessor. `create` is a dry run.
 *
 * The API server admits a pod before it finds the name taken, so a conflict is a yes, but one without the pod. A twin under
 * a free name shows what admission adds. If only the twin is refused, this throws the conflict.
 */
export async function admitAnew(
  pod: KubeObject,
  create: (pod: KubeObject) => Promise<KubeObject>,
): Promise<KubeObject> {
  const { name } = pod.metadata;
  const twin = { ...pod, metadata: { ...pod.metadata, name: name.replace(/\d*$/, "dry-run-$&") } };
  const [own, other] = await Promise.allSettled([create(pod), create(twin)]);
  if (own.status === "fulfilled") return own.value;
  if (!isFailure(own.reason, "conflict") || other.status === "rejected") throw own.reason;
  return { ...other.value, metadata: { ...other.value.metadata, name } };
}
