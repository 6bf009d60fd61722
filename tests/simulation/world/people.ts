import { bootstrapName, bundleCopyName, trustBundleName } from "../../../config";
import { versionInTag } from "../../../config/rules";
import { PLAIN, stageOf } from "../../../manifests";
import { frozen } from "./frozen";
import { isGiven } from "./given";
import { secretsOf } from "./pods";
import { hasReplaced } from "./requests";
import type { World } from "./world";

/** What people do to the cluster by hand. */
export class People {
  /** Services, budgets and policies exist until a test takes the workload away, but for these, such as `Service/db`. */
  readonly deletedSurroundings = new Set<string>();
  /** How often somebody has edited the template, and had every pod made again from it. */
  rolledByHand = 0;
  /** How often somebody has deleted an object that the members or the updates need. */
  deletedByHand = 0;

  /** The member that people leave to the updates until one has replaced it. */
  spared: string | undefined;

  constructor(private readonly world: World) {}

  /** Somebody replaces the members whose data is gone, one after the other, as docs/recovery.md has it. */
  replaceLost(): void {
    const { pods, raft, spec, workload } = this.world;
    for (const pod of [...pods]) {
      const member = this.world.member(pod);
      if (pod.name === this.spared && !hasReplaced(this.world)) continue;
      if (!workload || !member || member.begun || !raft.canReplace(member)) continue;
      const stage = stageOf(workload.observed.template.metadata.annotations) ?? PLAIN;
      raft.readmit(member, stage.peer === "tls" ? "https" : "http");
      raft.versions.cancel();
      const data = { ETCD_INITIAL_CLUSTER: raft.initialCluster(), ETCD_INITIAL_CLUSTER_STATE: "existing" };
      const name = bootstrapName(spec);
      this.world.configMaps.set(name, frozen({ apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data }));
      if (pod.phase !== "terminating") this.world.deletePod(pod);
      return;
    }
  }

  /** Somebody else's annotation in the pod template: no pod restarts because of it, but there is a new revision. */
  annotateTemplate(annotations: Record<string, string>): void {
    const { workload } = this.world;
    if (!workload) return;
    Object.assign(workload.foreignAnnotations, annotations);
    workload.annotated = true;
    this.world.changeWorkload(workload.object);
  }

  /** An edit of something that the engine owns: its next apply takes it back. The same etcd, from elsewhere. */
  editImage(repository: string, mark: string): void {
    const { workload } = this.world;
    if (!workload) return;
    this.setImage((image) => `${repository}:v${versionInTag(image)}-${mark}`);
    workload.edited = true;
    workload.editedAt = this.world.now();
  }

  /** Somebody takes back the edit of the image, as an error advises. Pods stay as they are. */
  restoreImage(): void {
    if (this.world.workload) this.setImage(() => this.world.spec.image);
  }

  private setImage(change: (image: string | undefined) => string): void {
    const object = structuredClone(this.world.workload!.object);
    for (const container of object.spec.template.spec.containers ?? []) container.image = change(container.image);
    this.world.changeWorkload(object);
  }

  /** Somebody deletes an object, of a pod or of the updates; not a pod, nor the workload. */
  deleteObject(choice: number): void {
    const { certManager, configMaps } = this.world;
    const deletions = [
      ...this.deletableConfigMaps().map((name) => () => configMaps.delete(name)),
      ...[...certManager.secrets.keys()].map((name) => () => this.loseSecret(name)),
      ...[...certManager.certificates.keys()].map((name) => () => certManager.delete(name)),
      () => {
        this.world.lease = undefined;
      },
    ];
    deletions[choice % deletions.length]!();
    this.deletedByHand += 1;
  }

  /**
   * Not covered: both the trust bundle and its copy are deleted during an update, so that nothing has the CAs any more;
   * and the bootstrap ConfigMap of a cluster with a learner, which the update then takes for a member that is joining.
   */
  private deletableConfigMaps(): string[] {
    const { configMaps, raft, spec } = this.world;
    const bundles = [trustBundleName(spec), bundleCopyName(spec)];
    const hasBoth = bundles.every((name) => configMaps.has(name));
    const hasLearner = raft.members.some(({ isLearner }) => isLearner);
    return [...configMaps.keys()].filter((name) =>
      bundles.includes(name) ? hasBoth : !hasLearner || name !== bootstrapName(spec),
    );
  }

  private loseSecret(name: string): void {
    const { certManager, pods } = this.world;
    const { secrets } = certManager;
    const leaf = secrets.get(name)?.certificate;
    const isMounted = pods.some(({ template }) => secretsOf(template).includes(name));
    const isAway = certManager.awayUntil > this.world.now();
    const isReissued = certManager.loseSecret(name) && !isAway;
    const hasCopy = [...secrets].some(([other, { certificate }]) => certificate === leaf && !isGiven(other));
    if (isMounted && !isReissued && !hasCopy) this.world.onLostLeaf();
  }
}
