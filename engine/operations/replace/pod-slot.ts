import {
  FatalError,
  type Journal,
  type KubeCluster,
  namedOrdinal,
  type Observation,
  type Replacement,
} from "../../cluster";
import {
  admitMember,
  claimName,
  closeBootstrap,
  deleteVolume,
  hasNoData,
  makeVolume,
  markVolumes,
  readClaim,
  releaseClaim,
  storageOverride,
  volumeState,
} from "../../data";
import { letJoin, type Members, tryStop } from "../../members";
import type { LivePod, LiveWorkload } from "../../ports";
import { dropReplacement, proveReplacement, recordReplacement } from "./replacement-proof";
import type { MemberSlot, VolumeByEntry } from "./slot";

/**
 * After each failure, the controller creates its own PVC, which starts a new step with a new deadline. This limits the
 * loop.
 */
const MOST_LOST_CLAIMS = 10;

/** A pod, and its PersistentVolumeClaim. */
export class PodSlot implements MemberSlot {
  readonly isBehindService = true;
  private readonly ordinal: number;
  /** Why the last PVC could not be created. Cleared when the PVC that the controller created instead is deleted. */
  private refusal: string | undefined;
  private lostClaims = 0;

  constructor(
    private readonly cluster: KubeCluster,
    private readonly replacement: Replacement,
  ) {
    this.ordinal = namedOrdinal(cluster.spec, replacement);
  }

  async describe({ workload, pods }: Observation): ReturnType<MemberSlot["describe"]> {
    const claim = await readClaim(this.cluster, this.ordinal);
    // A member without data has nothing to lose, so its repair must not depend on capacity for an extra volume.
    const isEmpty = !claim || claim.status?.phase === "Pending" || hasNoData(this.podIn(pods));
    const storage = storageOverride(workload!, this.cluster.spec);
    return { formerClaim: claim?.metadata.uid, storage, proof: isEmpty ? undefined : "due" };
  }

  async isStale(): Promise<boolean> {
    return false;
  }

  async volume(): Promise<VolumeByEntry> {
    const claim = await readClaim(this.cluster, this.ordinal);
    // Once the new member has joined, it must keep its volume, whatever the class and size.
    return (entry) => volumeState(claim, entry === "joined" ? { isInUse: true } : this.replacement);
  }

  async previousPod(pods: LivePod[]): Promise<LivePod | undefined> {
    return this.podIn(pods);
  }

  prove(workload: LiveWorkload, journal: Journal): Promise<void> {
    return proveReplacement(this.cluster, workload, this.replacement, journal);
  }

  drop(): Promise<void> {
    return dropReplacement(this.cluster);
  }

  close(look: Members): Promise<void> {
    return closeBootstrap(this.cluster, look);
  }

  /** Kubernetes deletes a PVC once no pod uses it, and the controller then recreates both. */
  async deleteVolume({ pods }: Members): Promise<string> {
    const { spec } = this.cluster;
    if (this.refusal !== undefined && ++this.lostClaims > MOST_LOST_CLAIMS)
      throw new FatalError(
        "ETCD_VOLUME_UNAVAILABLE",
        `PersistentVolumeClaim ${claimName(spec, this.ordinal)} cannot be created: ${this.refusal}`,
      );
    this.refusal = undefined;
    const pod = this.podIn(pods);
    const problem =
      (await deleteVolume(this.cluster, this.ordinal, this.replacement)) ??
      (pod && !pod.terminating && (await tryStop(this.cluster, { reason: "removed", pod })));
    if (problem) return problem;
    const waiting = `PersistentVolumeClaim ${claimName(spec, this.ordinal)} is still there`;
    if (!pod?.terminating || !pod.node) return waiting;
    return `${waiting}, because its pod has not ended. If the node is gone for good: \`kubectl delete node ${pod.node}\``;
  }

  async createVolume(look: Members, admitted: () => void): Promise<string> {
    const claim = await makeVolume(this.cluster, this.ordinal, look.workload, this.replacement.storage!).catch(
      (error: Error) => {
        this.refusal = error.message;
        throw error;
      },
    );
    // Admit the member only now, because it must not join on a PVC that the controller created.
    if (volumeState(await readClaim(this.cluster, this.ordinal), this.replacement) === "new") {
      admitted();
      await admitMember(this.cluster, this.ordinal, look);
    }
    // The controller has been backing off while there was no volume. Changing the workload makes it retry.
    await recordReplacement(this.cluster, { replacing: { ...this.replacement, proof: undefined, claim } });
    return "it was created a moment ago";
  }

  letJoin(look: Members): Promise<string> {
    return letJoin(this.cluster, this.ordinal, look);
  }

  async settle(): Promise<void> {
    const [claim] = await Promise.all([readClaim(this.cluster, this.ordinal), markVolumes(this.cluster)]);
    if (claim) await releaseClaim(this.cluster, claim);
  }

  private podIn(pods: LivePod[]): LivePod | undefined {
    return pods.find(({ ordinal }) => ordinal === this.ordinal);
  }
}
