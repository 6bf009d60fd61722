import { unshared } from "../../cluster";
import type { DeletingHostsPorts, DeletingKubePorts } from "../../ports/deleting";
import { isOfOtherCluster, proveClaims, proveGivenUp } from "./proofs";
import type { Deletion, OfClaims, OnHosts } from "./reasons";

const CLAIM = "PersistentVolumeClaim";

/**
 * The only function that deletes data. It makes one attempt, and deletes nothing unless all of the data is proven to
 * belong to this cluster and to be no longer needed. Returns what could not be proven. Kubernetes keeps a deleted PVC
 * while a pod uses it.
 */
export function deleteData(deletion: Deletion): Promise<string | undefined> {
  return unshared(deletion.cluster.ports, () =>
    "hosts" in deletion ? deleteFolders(deletion) : deleteClaims(deletion),
  );
}

async function deleteClaims(deletion: Exclude<Deletion, OnHosts>): Promise<string | undefined> {
  const { kube } = deletion.cluster.ports as DeletingKubePorts;
  const { namespace } = deletion.cluster.spec;
  const found = await Promise.all(
    deletion.claims.map(({ metadata }) => kube.get("v1", CLAIM, namespace, metadata.name)),
  );
  const claims = found.flatMap((claim, index) =>
    claim && claim.metadata.uid === deletion.claims[index]!.metadata.uid && !claim.metadata.deletionTimestamp
      ? [claim]
      : [],
  );
  const doubt = claims.length > 0 && (await proveClaims({ ...deletion, claims }));
  if (doubt) return doubt;
  for (const { metadata } of claims) await kube.delete("v1", CLAIM, namespace, metadata.name, metadata.uid!);
  return undefined;
}

/** Retries `deleteData` until the step timeout. */
export function awaitDeletion(deletion: OfClaims | OnHosts): Promise<void> {
  return deletion.cluster.wait(
    "ETCD_DELETION_BLOCKED",
    "the data to be deleted",
    async () => (await deleteData(deletion)) ?? { done: undefined },
  );
}

async function deleteFolders({ reason, cluster, hosts: names }: OnHosts): Promise<string | undefined> {
  const { hosts } = cluster.ports as DeletingHostsPorts;
  const facts = await hosts.survey();
  const own = facts.filter(({ name }) => names.includes(name));
  // The script would remove a unit, which only `stopMember` may do.
  const installed = own.find(({ isInstalled, isForeign }) => isInstalled || isForeign);
  if (installed) return `${installed.name} still has its unit`;
  const doubt = reason !== "set-aside" && (await proveGivenUp(cluster, reason, names));
  if (doubt) return doubt;
  // Not checked in a restore, where the first member already has a new cluster ID.
  const isStrange = reason === "replacement" && own.some((host) => isOfOtherCluster(host, facts));
  await hosts.wipe(names, reason === "set-aside" || isStrange);
  return undefined;
}
