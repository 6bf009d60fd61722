import { randomUUID } from "node:crypto";
import { type EtcdSpec, migrationMarksName, same } from "../../config";
import { labels } from "../../manifests";
import { Cluster } from "../cluster";
import { hasVoted } from "../operations/migrate";
import type { KubePorts } from "../ports";

export { abortMigration as abort, isMigrating, leaveMigration as leave } from "../operations/migrate";

/**
 * Pulumi does not tell a provider why it deletes a resource. So a ConfigMap lists the instances whose deletion means
 * `pulumi destroy`: a replacement records itself there before the old instance is deleted, and an update without
 * `migrate` deletes the ConfigMap.
 */
export interface Marks {
  migration?: string;
  membership?: string;
}

export function readMarks({ kube }: KubePorts, spec: EtcdSpec): Promise<Marks | undefined> {
  return kube.configMapData(spec.namespace, migrationMarksName(spec));
}

export async function mark(
  ports: KubePorts,
  spec: EtcdSpec,
  key: keyof Marks,
  instance: string = randomUUID(),
): Promise<string> {
  const metadata = { name: migrationMarksName(spec), namespace: spec.namespace, labels: labels(spec, "ledger") };
  const data = { ...(await readMarks(ports, spec)), [key]: instance };
  await ports.kube.apply({ apiVersion: "v1", kind: "ConfigMap", metadata, data });
  return instance;
}

export async function deleteMarks(ports: KubePorts, spec: EtcdSpec): Promise<void> {
  const marks = await readMarks(ports, spec);
  if (marks?.migration || marks?.membership)
    await ports.kube.delete("v1", "ConfigMap", spec.namespace, migrationMarksName(spec));
}

/**
 * Whether the new spec would lose track of members that have joined. `clusterDomain` matters only for the names in the
 * old members' certificates.
 */
export async function wouldStray(ports: KubePorts, last: EtcdSpec, spec: EtcdSpec): Promise<boolean> {
  const isElsewhere = !same(placeOf(last), placeOf(spec));
  if (!isElsewhere && last.clusterDomain === spec.clusterDomain) return false;
  if (!(await ports.kube.workload(last))?.replicas) return false;
  return isElsewhere || (last.tls !== undefined && hasVoted(new Cluster(ports, last)));
}

function placeOf({ name, namespace, workload, migrate, tls }: EtcdSpec): unknown[] {
  return [name, namespace, workload.kind, migrate?.statefulSet, tls !== undefined];
}
