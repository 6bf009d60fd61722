import { CodedError, type EtcdSpec } from "../../config";
import { identity } from "../../engine/driver";
import type { WorkloadPlace } from "../../engine/ports";
import { fullName, OWNER } from "../../manifests";
import { isOwnerByName } from "../upgrade/unrecorded";
import type { CommonInputs, Methods } from "./base";
import type { ProviderPorts } from "./ports";

interface Owned extends CommonInputs {
  /** The owner annotation that this stack writes. */
  owner?: string;
}

/**
 * Throws if the cluster belongs to somebody else. Pulumi's Kubernetes provider deletes objects by name, so the only way
 * to leave them alone is to fail the deletion of a resource that depends on them.
 */
export async function assertStillOwner(
  ports: ProviderPorts,
  place: WorkloadPlace,
  { owner, resourceUrn }: Owned,
): Promise<void> {
  const workload = await ports.kube.workload(place as EtcdSpec);
  if (!workload) return;
  const live = workload.annotations[OWNER];
  if (live && (owner ? identity.isOurs(live, { owner }) : isOwnerByName(live, resourceUrn))) return;
  const component = resourceUrn.replace(/\$pulumi-nodejs:dynamic\/etcd:\w+::/, "::");
  const renamed = owner ? "" : " If you have only renamed this stack, run pulumi up first.";
  throw new CodedError(
    "ETCD_NAME_IN_USE",
    `${fullName(workload.object)} now belongs to ${live ?? "somebody else"}, so this stack does not delete the cluster.${renamed} To take it out of this stack, run \`pulumi state delete --yes --force --target-dependents '${component}'\`. Resources that depend on it leave the state, too, and keep running`,
  );
}

/** Guards the objects that Pulumi deletes before Membership, which guards all others. */
export const ownership: Methods<Owned & { place: WorkloadPlace }, ProviderPorts> = {
  id: ({ place }) => `${place.namespace}/${place.name}`,
  check: async () => ({}),
  diff: (olds, news) => olds.owner !== news.owner || JSON.stringify(olds.place) !== JSON.stringify(news.place),
  delete: (ports, outputs) => assertStillOwner(ports, outputs.place, outputs),
};
