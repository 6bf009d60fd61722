import type { KubeObject } from "../../../manifests";
import { isFailure } from "../../ports";

/**
 * How admission treats a pod whose name may still be taken by its predecessor. `create` is a dry run.
 *
 * The API server admits a pod before it notices that the name is taken, so a conflict means that the pod was admitted,
 * but does not return it. A copy with an unused name shows what admission adds. If only the copy is rejected, this
 * throws the conflict.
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
