import { diffSpecs, type EtcdSpec, fixedProblems, withoutCode } from "../../config";
import { Cluster, isVacant, type RecordedObjects, Refusal } from "../../engine";
import { fullName } from "../../manifests";
import type { ProviderPorts } from "./ports";

type Place = Pick<EtcdSpec, "name" | "namespace" | "workload">;

/**
 * Refuses a new name or namespace for a cluster that has formed. Rollout does so too, but by then an update would have
 * replaced the Services and the issuer. `spec`: undefined if a preview does not know it.
 */
export async function assertUnmoved(
  ports: ProviderPorts,
  previous: Place,
  place: Place,
  spec: EtcdSpec | undefined,
  recorded: RecordedObjects | undefined,
): Promise<void> {
  if (previous.name === place.name && previous.namespace === place.namespace) return;
  const workload = fullName({ kind: previous.workload.kind, metadata: previous });
  if (recorded?.names.includes(workload) === false) return;
  if (!spec)
    return ports.report.warn(
      `another name or namespace would replace ${workload}. The update refuses that if its members have ever run`,
    );
  const left = { ...spec, ...previous };
  if (await isVacant(new Cluster(ports, left))) return;
  throw new Refusal(fixedProblems(left, spec, diffSpecs(left, spec)).map(withoutCode));
}
