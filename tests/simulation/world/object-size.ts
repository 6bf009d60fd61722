import { KubeError } from "../../../engine/adapters/kubernetes/error";
import type { KubeObject } from "../../../manifests";

/** Rejects what the API server and its etcd reject for its size, in their words. */
export function assertFits(object: KubeObject): void {
  const { kind, metadata, data = {}, binaryData = {} } = object;
  const bytes = (texts: string[], encoding?: "base64") =>
    texts.reduce((sum, text) => sum + Buffer.byteLength(text ?? "", encoding), 0);
  const reject = (status: number, detail: string): never => {
    const reason = status === 422 ? "Invalid" : "Other";
    throw new KubeError({ reason, status, detail, server: "sim", verb: "apply", object: `${kind} ${metadata.name}` });
  };
  if (bytes(Object.entries(metadata.annotations ?? {}).flat()) > 262_144)
    reject(422, "metadata.annotations: Too long: may not be more than 262144 bytes");
  const size = bytes(Object.values(data), kind === "Secret" ? "base64" : undefined);
  if (size + bytes(Object.values(binaryData), "base64") > 1_048_576)
    reject(422, "[]: Too long: may not be more than 1048576 bytes");
  if (object.spec && JSON.stringify(object).length > 1_572_864) reject(500, "etcdserver: request is too large");
}

/** As `kubectl apply` sends it. */
export function withLastApplied(object: KubeObject): KubeObject {
  const copy = { "kubectl.kubernetes.io/last-applied-configuration": `${JSON.stringify(object)}\n` };
  return { ...object, metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, ...copy } } };
}
