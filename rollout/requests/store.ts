import { ledgerName, problem } from "../../config";
import { type KubeObject, labels, SNAPSHOT_IN_USE } from "../../manifests";
import { type Cluster, leaseName, Refusal } from "../cluster";
import type { LiveWorkload } from "../ports";
import { withAnnotations } from "./annotations";
import type { Ledger } from "./ledger";

/** Key of the ConfigMap. Like the volumes, the ConfigMap outlives workload and stack. */
const KEY = "ledger.json";
/** Hosts have no ConfigMaps of that kind: there it is an annotation in the file of the Lease. */
const ON_LEASE = "pulumi-etcd/ledger";

export async function readLedger(cluster: Cluster, workload: LiveWorkload | undefined): Promise<Ledger> {
  return withAnnotations(await load(cluster), cluster.spec, workload);
}

/** Writes only if something changes: a cluster that never had a request has no ledger. */
export function changeLedger(cluster: Cluster, change: (ledger: Ledger) => Ledger): Promise<Ledger> {
  return cluster.retry("the ledger to be written", async () => {
    const stored = await load(cluster);
    const changed = change(withAnnotations(stored, cluster.spec, await cluster.workload()));
    if (JSON.stringify(changed) !== JSON.stringify(stored)) await save(cluster, changed);
    return changed;
  });
}

async function load(cluster: Cluster): Promise<Ledger> {
  const { ports, spec } = cluster;
  const text = spec.hosts
    ? (await readLease(cluster))?.metadata.annotations?.[ON_LEASE]
    : (await ports.kube.configMapData(spec.namespace, ledgerName(spec)))?.[KEY];
  if (text === undefined) return { entries: [] };
  try {
    const ledger = JSON.parse(text) as Ledger;
    return { ...ledger, entries: [...ledger.entries] };
  } catch (error) {
    const place = spec.hosts ? "lease.json on the first host" : `ConfigMap ${spec.namespace}/${ledgerName(spec)}`;
    const rule = `the ledger in ${place} cannot be read (${(error as Error).message})`;
    const fix = "Undo the edit. If you delete it instead, a reverted commit can repeat an earlier request";
    throw new Refusal([problem("name", spec.name, rule, fix)]);
  }
}

async function save(cluster: Cluster, ledger: Ledger): Promise<void> {
  const { ports, spec } = cluster;
  const text = JSON.stringify(ledger, undefined, 2);
  if (spec.hosts) {
    const lease = await readLease(cluster);
    const annotations = { ...lease?.metadata.annotations, [ON_LEASE]: text };
    if (lease) await ports.kube.replace({ ...lease, metadata: { ...lease.metadata, annotations } });
    return;
  }
  const metadata = { name: ledgerName(spec), namespace: spec.namespace, labels: labels(spec, "ledger") };
  const data = { [KEY]: text, [SNAPSHOT_IN_USE]: ledger.inUse ?? "" };
  await ports.kube.apply({ apiVersion: "v1", kind: "ConfigMap", metadata, data });
}

function readLease(cluster: Cluster): Promise<KubeObject | undefined> {
  return cluster.get("coordination.k8s.io/v1", "Lease", leaseName(cluster.spec));
}
