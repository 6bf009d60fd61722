import { type EtcdSpec, volumeProbeName } from "../../../config";
import { probeJob, probeMetadata } from "../../../manifests";
import { claimFromTemplate, FatalError, type KubeCluster } from "../../cluster";
import { claimName, deleteData, hasSpareVolume, hasStaticVolume, LIST_VOLUMES, may, readSupply } from "../../data";
import type { LiveWorkload } from "../../ports";
import { HeldUp, removingJobs, runJob } from "../snapshot";

const CLAIM = "PersistentVolumeClaim";

/** Verifies that a member can get a new volume and write to it, as far as the user's permissions allow. */
export class VolumeProbe {
  private readonly name: string;

  constructor(
    private readonly cluster: KubeCluster,
    private readonly workload: LiveWorkload,
    private readonly storage: EtcdSpec["storage"],
  ) {
    this.name = volumeProbeName(cluster.spec);
  }

  /** Warns about what the probe cannot verify or cannot clean up. */
  async warnings(): Promise<string[]> {
    const { cluster } = this;
    const [{ className, isStatic, retains }, isAllowed] = await Promise.all([
      readSupply(cluster, this.workload, this.storage),
      mayProbe(cluster),
    ]);
    if (!isAllowed) return [unproven("run Jobs on dedicated PersistentVolumeClaims")];
    if (isStatic) return (await may(cluster, LIST_VOLUMES)) ? [] : [unproven("list PersistentVolumes")];
    return retains
      ? [
          `StorageClass ${className} retains volumes: afterwards, delete the released PersistentVolumes of PVC ${this.name}`,
        ]
      : [];
  }

  /** Throws if the member would not get a writable volume. The caller removes the probe. */
  async run(ordinal: number): Promise<void> {
    const { cluster, workload, storage } = this;
    const { className, isStatic } = await cluster.retry("the StorageClass", () =>
      readSupply(cluster, workload, storage),
    );
    if (isStatic) await this.assertSpare(ordinal, className);
    if (!(await cluster.retry("the user's permissions", () => mayProbe(cluster)))) return;
    if (!isStatic) await this.createClaim();
    await this.runPod(!isStatic, false).catch((error: Error) => {
      if (!(error instanceof HeldUp) || error.rejection.rule !== "minimum") throw error;
      return this.runPod(!isStatic, true);
    });
    if (isStatic === undefined) await this.assertProvisioned();
  }

  /** A probe PVC would leave the spare static volume Released, and none would be left for the member. */
  private async assertSpare(ordinal: number, className: string): Promise<void> {
    const { cluster } = this;
    const { size } = this.storage;
    const isMissing = await cluster.retry(
      "the PersistentVolumes",
      async () =>
        (await may(cluster, LIST_VOLUMES)) &&
        !(await hasSpareVolume(cluster, claimName(cluster.spec, ordinal), { className, size })),
    );
    if (isMissing)
      throw new FatalError(
        "ETCD_VOLUME_UNAVAILABLE",
        `nothing provisions volumes of the class "${className}", and no such PersistentVolume of ${size} is available`,
      );
  }

  private async assertProvisioned(): Promise<void> {
    const claim = await this.cluster.retry(`${CLAIM} ${this.name}`, () => this.cluster.get("v1", CLAIM, this.name));
    if (!claim || !hasStaticVolume(claim)) return;
    throw new FatalError(
      "ETCD_VOLUME_UNAVAILABLE",
      `${CLAIM} ${this.name} has taken a static PersistentVolume, perhaps the last one. Make it available again, and let the user get its StorageClass, as stacks/rbac.yaml does`,
    );
  }

  private createClaim(): Promise<void> {
    const { cluster, workload, name } = this;
    const claim = { ...claimFromTemplate(workload, name, this.storage), metadata: probeMetadata(workload.object) };
    return cluster.retry(`${CLAIM} ${name} to be created`, async () => {
      if (!(await cluster.get("v1", CLAIM, name))) await cluster.ports.kube.create(claim);
    });
  }

  private runPod(mounts: boolean, isFullSize: boolean): Promise<void> {
    const id = isFullSize ? "full-size" : "small";
    const start = async (): Promise<void> => {
      await this.cluster.ports.kube.apply(
        probeJob(this.workload.object, { id, mounts, isFullSize }, this.cluster.spec.jobs),
      );
    };
    const texts = { what: "a pod on a new volume", consequence: "the member stays" };
    return runJob(this.cluster, { name: this.name, id, start, untilReady: mounts, ...texts });
  }
}

/** Waits until the Job and PVC are gone, because they count against the quota that the member needs. */
export async function removeProbe(cluster: KubeCluster): Promise<void> {
  const name = volumeProbeName(cluster.spec);
  if (!(await cluster.retry("the user's permissions", () => mayProbe(cluster)))) return;
  const removeItsJob = removingJobs(cluster, [name]);
  const removeClaim = async (): Promise<string | undefined> => {
    const claim = await cluster.get("v1", CLAIM, name);
    return claim && ((await deleteData({ reason: "scratch", cluster, claims: [claim] })) ?? "it is still there");
  };
  await cluster.wait("ETCD_DELETION_BLOCKED", `the Job and the ${CLAIM} ${name} to be deleted`, async () => {
    const [ofJob, ofClaim] = await Promise.all([removeItsJob(), removeClaim()]);
    return ofJob ?? ofClaim ?? { done: undefined };
  });
}

export function mayProbe(cluster: KubeCluster): Promise<boolean> {
  const { namespace } = cluster.spec;
  return may(
    cluster,
    ...["get", "create", "patch", "delete"].map((verb) => ({ group: "batch", resource: "jobs", verb, namespace })),
    ...["create", "delete"].map((verb) => ({ group: "", resource: "persistentvolumeclaims", verb, namespace })),
  );
}

function unproven(lacks: string): string {
  return `a member's volume is deleted without a check that it can get a new one: the user of the kubeconfig context may not ${lacks}. Grant that as in stacks/rbac.yaml of pulumi-etcd`;
}
