import type { EtcdSpec, TlsSpec } from "../../config";
import { NOT_PRUNED } from "../../construct/appliers";
import type { Lock } from "../../construct/lock";
import type { CertificateSecret, KubePort, LiveWorkload, Named, SecretVersions, TrustFacts } from "../../engine";
import { labels } from "../../manifests";

/** The equivalent of Pulumi's state. It is kept in the cluster, so that reverting a commit does not affect it. */
export interface UpdateRecord {
  /** The last lock that was applied. */
  lock: Lock;
  /** The config of the last update that has finished. */
  finished: EtcdSpec;
  /** Whether another update has started since. */
  isRunning?: true | undefined;
  /** The Secrets that unfinished updates may have added. After a revert, no config mentions them. */
  secrets?: CertificateSecret[] | undefined;
  /** The result of the last update's first half. `settled`: the trust bundle at the end of the update, PEM. */
  trust?: (TrustFacts & { settled: string }) | undefined;
  /** During a paused CA rotation: the settings before it. */
  pausedFrom?: TlsSpec | undefined;
  /** Fingerprints of the certificates of `tls.secrets`, by alias. */
  leaves?: Record<string, string> | undefined;
  passwords?: SecretVersions | undefined;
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
