import { NOT_PRUNED } from "../../construct/appliers";
import type { Lock } from "../../construct/lock";
import type { KubePort, LiveWorkload, Named, UpdateState } from "../../engine";
import { labels } from "../../manifests";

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

function recordName({ name }: Named): string {
  return `${name}-lock`;
}

export async function readRecord(kube: KubePort, place: Named): Promise<UpdateRecord | undefined> {
  const text = (await kube.configMapData(place.namespace, recordName(place)))?.[KEY];
  return text === undefined ? undefined : (JSON.parse(text) as UpdateRecord);
}

/** The workload owns the record, so that Kubernetes deletes them together. */
export async function writeRecord(kube: KubePort, record: UpdateRecord, { object, uid }: LiveWorkload): Promise<void> {
  const { spec } = record.lock;
  const metadata = {
    name: recordName(spec),
    namespace: spec.namespace,
    labels: labels(spec, "ledger"),
    annotations: NOT_PRUNED,
    ownerReferences: [{ apiVersion: object.apiVersion, kind: object.kind, name: spec.name, uid }],
  };
  await kube.apply({ apiVersion: "v1", kind: "ConfigMap", metadata, data: { [KEY]: JSON.stringify(record) } });
}
