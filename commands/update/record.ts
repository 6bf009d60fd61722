import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { assertReadable, FORMAT } from "../../config";
import { NOT_PRUNED } from "../../construct/appliers";
import type { Lock } from "../../construct/lock";
import type { UpdateState } from "../../engine/driver";
import type { KubePort, LiveWorkload, Named } from "../../engine/ports";
import { DATA_SIZE, labels } from "../../manifests";

/** The equivalent of Pulumi's state. It is kept in the cluster, so that reverting a commit does not affect it. */
export interface UpdateRecord extends UpdateState {
  /** The last lock that was applied. */
  lock: Lock;
  /** What the engine would write on the workload, such as the progress of a member replacement. */
  annotations?: Record<string, string> | undefined;
  /** The uid of the PVC for snapshots, while the lock has it but the config does not use it. */
  retainedClaim?: string | undefined;
}

const KEY = "record.json";
const PACKED_KEY = "record.json.br";

type Content = Partial<Record<"data" | "binaryData", Record<string, string>>>;

function recordName(name: string): string {
  return `${name}-lock`;
}

/** A record repeats the config and the CAs up to eight times, too far apart for gzip to notice. */
export function packed(text: string): Buffer {
  const { BROTLI_PARAM_QUALITY, BROTLI_PARAM_LGWIN } = constants;
  return brotliCompressSync(text, { params: { [BROTLI_PARAM_QUALITY]: 5, [BROTLI_PARAM_LGWIN]: 24 } });
}

function contentOf(text: string): Content {
  if (Buffer.byteLength(text) < DATA_SIZE / 2) return { data: { [KEY]: text } };
  return { binaryData: { [PACKED_KEY]: packed(text).toString("base64") } };
}

export async function readRecord(kube: KubePort, { name, namespace }: Named): Promise<UpdateRecord | undefined> {
  const { data, binaryData } = ((await kube.get("v1", "ConfigMap", namespace, recordName(name))) ?? {}) as Content;
  const base64 = binaryData?.[PACKED_KEY];
  const text = base64 ? brotliDecompressSync(Buffer.from(base64, "base64")).toString() : data?.[KEY];
  if (text === undefined) return undefined;
  const { format, ...record } = JSON.parse(text) as UpdateRecord & { format?: unknown };
  assertReadable(format, `ConfigMap ${namespace}/${recordName(name)}`);
  return record;
}

/** The workload owns the record, so that Kubernetes deletes them together. */
export async function writeRecord(kube: KubePort, record: UpdateRecord, { object, uid }: LiveWorkload): Promise<void> {
  const { spec } = record.lock;
  const metadata = {
    name: recordName(spec.name),
    namespace: spec.namespace,
    labels: labels(spec, "ledger"),
    annotations: NOT_PRUNED,
    ownerReferences: [{ apiVersion: object.apiVersion, kind: object.kind, name: spec.name, uid }],
  };
  const content = contentOf(JSON.stringify({ format: FORMAT, ...record }));
  await kube.apply({ apiVersion: "v1", kind: "ConfigMap", metadata, ...content });
}
