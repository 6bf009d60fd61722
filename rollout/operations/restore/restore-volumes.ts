import { restoreJobName } from "../../../config";
import { PLAIN, peerScheme, renderWriteJob, stageOf } from "../../../manifests";
import { claimFromTemplate, type KubeCluster, templateStorage } from "../../cluster";
import { claimName, releaseClaim } from "../../data";
import { removeJob, runJob } from "../snapshot";
import { demandWorkload } from "./restore-workload";

const CLAIM = "PersistentVolumeClaim";

/** Deletes claims, and waits until they are gone. The pod of a Job keeps its claims, also after its end. */
export async function deleteClaims(cluster: KubeCluster, names: string[]): Promise<void> {
  const { ports, spec } = cluster;
  await removeJob(cluster, restoreJobName(spec));
  for (const name of names) {
    await cluster.wait("ETCD_DELETION_BLOCKED", `${CLAIM} ${name} to be deleted`, async () => {
      const claim = await cluster.get("v1", CLAIM, name);
      if (!claim) return { done: undefined };
      await releaseClaim(cluster, claim);
      if (claim.metadata.deletionTimestamp === undefined) await ports.kube.delete("v1", CLAIM, spec.namespace, name);
      return "a pod still uses it";
    });
  }
}

/** Makes a claim as the spec wants it: the workload's template has the size of the first day. Returns its uid. */
export function createClaim(cluster: KubeCluster, name: string): Promise<string> {
  return cluster.retry(`${CLAIM} ${name} to be created`, async () => {
    const workload = await demandWorkload(cluster);
    const { size, className = templateStorage(workload)?.className } = cluster.spec.storage;
    const made = await cluster.get("v1", CLAIM, name);
    const claim = made ?? (await cluster.ports.kube.create(claimFromTemplate(workload, name, { size, className })));
    return claim.metadata.uid!;
  });
}

/** Writes the data on the claim `from` to a new volume of the first member, with a revision that is higher by `bump`. */
export async function writeFirstVolume(cluster: KubeCluster, from: string, bump: bigint): Promise<void> {
  const { ports, spec } = cluster;
  const [name, into] = [restoreJobName(spec), claimName(spec, 0)];
  const id = await createClaim(cluster, into);
  const start = async () => {
    const scheme = peerScheme(stageOf((await demandWorkload(cluster)).templateAnnotations) ?? PLAIN);
    await ports.kube.apply(renderWriteJob(spec, { id, from, into, scheme, bump: String(bump) }));
  };
  const texts = { what: "writing the data", consequence: "the members stay stopped" };
  await runJob(cluster, { name, id, start, ...texts, advice: "Fix it and run the update again" });
}
