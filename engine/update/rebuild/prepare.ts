import type { KubeObject } from "../../../manifests";
import type { KubeCluster } from "../../cluster";
import { awaitStop, scaling } from "../../members";
import { assertClaimsRetained, deleteUnwritten } from "../../operations/restore";
import type { ApplyOptions, KubePorts } from "../../ports";
import { overriding } from "../overriding";
import type { Rebuild } from "./find";

/*
 * A cluster without data is rebuilt with the steps that create a new one, so that it starts with the config's
 * certificates, whatever CA the lost cluster had. The workload belongs to a pipeline and cannot be deleted, so it is
 * stopped, and hidden from the engine until the engine writes it.
 */

const REBUILD_MANAGER = "pulumi-etcd-rebuild";

export function withoutWorkload<P extends KubePorts>(ports: P, rebuild: Rebuild, shown = { workload: false }): P {
  const { kube } = ports;
  const { object, declared = object } = rebuild.workload;
  const isHidden = (name: string): boolean => !shown.workload && name === object.metadata.name;
  const hiding = overriding(kube, {
    workload: async (place) => (isHidden(place.name) ? undefined : kube.workload(place)),
    pods: async (place) => (isHidden(place.name) ? [] : kube.pods(place)),

    async get(...place) {
      const found = await kube.get(...place);
      const isBlank = found && rebuild.claims.some(({ metadata }) => metadata.uid === found.metadata.uid);
      return isBlank && !shown.workload ? undefined : found;
    },

    async apply(next: KubeObject, options?: ApplyOptions) {
      if (next.kind !== object.kind || !isHidden(next.metadata.name) || options?.dryRun)
        return kube.apply(next, options);
      // Kubernetes does not let this field change.
      const { volumeClaimTemplates } = declared.spec as { volumeClaimTemplates: KubeObject[] };
      const applied = await kube.apply({ ...next, spec: { ...(next.spec as object), volumeClaimTemplates } }, options);
      shown.workload = true;
      return applied;
    },
  });
  const { view } = ports as { view?(): P };
  return { ...ports, kube: hiding, ...(view && { view: () => withoutWorkload(view(), rebuild, shown) }) };
}

export function rebuildLines({ workload, claims, restores, emptied }: Rebuild): string[] {
  const names = (all: KubeObject[]): string => all.map(({ metadata }) => metadata.name).join(", ");
  const others = restores ? claims.filter((claim) => !emptied.includes(claim)) : [];
  return [
    `No member has any data, so the cluster ${restores ? "starts from the snapshot" : "starts empty"}:`,
    workload.replicas > 0 ? "  the members stop first" : "  the members are stopped",
    ...(restores ? [] : ["  they form a new cluster, which gets the users of the config"]),
    ...(emptied.length > 0 ? [`  their empty volumes are deleted: ${names(emptied)}`] : []),
    ...(others.length > 0 ? [`  once the snapshot is verified, these volumes are deleted: ${names(others)}`] : []),
  ];
}

/** Stops the members, whose template may have a CA that no longer exists. A restore also needs their empty volumes gone. */
export async function clearBlank(cluster: KubeCluster, { workload, emptied }: Rebuild): Promise<void> {
  if (workload.replicas > 0) await assertClaimsRetained(cluster);
  await awaitStop(cluster, "the members to stop", { reason: "never-formed", ...scaling(workload, 0, REBUILD_MANAGER) });
  await deleteUnwritten(cluster, emptied, workload.replicas || cluster.spec.replicas);
}
