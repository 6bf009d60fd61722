import { type KubeObject, TEMPLATE_HASH } from "../../manifests";
import { type Cluster, changedFields, changesOf, changesText, hasField, isStamp, TemplateChanged } from "../cluster";
import type { LivePod, LiveWorkload } from "../ports";

/** How often a rolling restart goes back to members that it has already restarted. */
const MAX_REPEATS = 2;

/**
 * The template of one rolling restart. Tools such as Reloader stamp it at any moment after a Secret or the trust bundle
 * has changed. A stamp leaves every setting as it was checked, and one that came a moment earlier would be part of the
 * template anyway. So the rolling restart continues with the stamp, and each stop needs its usual proof.
 */
export class FollowedTemplate {
  /** The revisions that the template has had. */
  private readonly revisions: string[];
  private repeats = 0;
  /** Whether a member has restarted since the last change. */
  private isInUse = false;

  /** `workload`: the live workload after `manifest` was applied. */
  constructor(
    private readonly cluster: Cluster,
    private readonly manifest: KubeObject,
    public workload: LiveWorkload,
  ) {
    this.revisions = [workload.updateRevision];
  }

  /** Takes over the live template if only stamps have changed. Returns whether it is now the one to restart with. */
  follow(live: LiveWorkload | undefined): boolean {
    if (!live || live.observedGeneration < live.generation) return false;
    if (live.updateRevision === this.workload.updateRevision) return true;
    if (!this.differsInStamps(live) || (this.isInUse && this.repeats === MAX_REPEATS)) return false;
    if (this.isInUse) this.repeats++;
    this.isInUse = false;
    this.cluster.ports.report.progress?.(`continuing with ${changesText(changesOf(live, this.workload))}`);
    this.workload = live;
    this.revisions.push(live.updateRevision);
    return true;
  }

  /** Runs an attempt to stop a member. If a stamp has prevented the stop, returns that as a reason to wait. */
  async despiteStamps<T>(attempt: (workload: LiveWorkload) => Promise<T>): Promise<T | string> {
    try {
      return await attempt(this.workload);
    } catch (error) {
      if (error instanceof TemplateChanged && this.follow(error.live)) return "the template has just changed";
      throw error;
    }
  }

  /** Whether a pod has this template, apart from stamps. */
  hasMade({ revision }: LivePod): boolean {
    return this.revisions.includes(revision);
  }

  /** Call this with the new pod of a restarted member. Throws `TemplateChanged`, or returns a reason to wait. */
  async confirm(pod: LivePod): Promise<string | undefined> {
    if (!this.hasMade(pod)) {
      const live = await this.cluster.workload();
      if (!live) return "its workload is gone";
      if (live.observedGeneration < live.generation)
        return "the workload's controller has not seen its latest change yet";
      const isSame = pod.annotations[TEMPLATE_HASH] === live.templateAnnotations[TEMPLATE_HASH];
      if (!this.follow(live) || this.revisions.length === 1 || !isSame)
        throw new TemplateChanged(live, changesOf(live, this.workload));
      // The pod may be from between two stamps. It is then outdated, and restarts again.
      this.revisions.push(pod.revision);
    }
    this.isInUse = true;
    return undefined;
  }

  private differsInStamps({ object, kind, uid }: LiveWorkload): boolean {
    const { object: before, uid: ownUid } = this.workload;
    const changed = (kind !== "HostSet" && uid === ownUid && changedFields(before, object)) || [];
    return (
      changed.length > 0 &&
      changed.every((field) => isStamp(before, field) && isStamp(object, field) && !hasField(this.manifest, field))
    );
  }
}
