import { randomUUID } from "node:crypto";
import { type EtcdSpec, migrationMarksName } from "../../config";
import type { KubePorts } from "../../engine";
import { labels } from "../../manifests";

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
