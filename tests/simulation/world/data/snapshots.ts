import type { EtcdSpec } from "../../../../config";
import { renderBackup } from "../../../../manifests";
import type { Container, PodTemplate } from "../pods";
import type { World } from "../world";
import { type Content, foreignContent } from "./content";

/** From the moment at which a snapshot is read to that at which it is stored, and old ones are deleted. */
const UPLOAD_MS = 3000;
/** The names that retention matches. */
const ORDINARY = /-\d{8}T\d{6}Z\.db$/;

/** The place where snapshots are kept, and the CronJob that fills it. */
export class Snapshots {
  readonly files = new Map<string, Content>();
  /** The last one that an update has taken, and when its Job began. */
  saved: { name: string; at: number } | undefined;
  /** Called before retention deletes one. */
  onExpiry: (name: string) => void = () => {};

  constructor(private readonly world: World) {}

  read(name: string): Content | undefined {
    return this.files.get(name) ?? (this.world.data.matters ? undefined : foreignContent());
  }

  /** What a member that is ready would send. */
  take(): Content | undefined {
    const { raft, data } = this.world;
    return raft.hasQuorum() ? data.of(raft.leader!) : undefined;
  }

  /** Stores a snapshot under the name that the script of this container gives it. */
  store(content: Content, { command = [], args = [] }: Container): string {
    const time = new Date(this.world.now()).toISOString().replace(/[-:]|\.\d+/g, "");
    const fixed = /^new=([\w.-]+)$/m.exec([...command, ...args].join("\n"))?.[1];
    const name = fixed ?? `${this.world.spec.name}-${time}.db`;
    this.files.set(name, content);
    return name;
  }

  /** One Job of the CronJob of this spec. */
  fire(spec: EtcdSpec): void {
    const [cronJob] = renderBackup(spec);
    const content = this.take();
    if (!cronJob || !content) return;
    const { jobTemplate } = cronJob.spec as { jobTemplate: { spec: { template: PodTemplate } } };
    const keep = jobTemplate.spec.template.spec.containers![0]!;
    const { retention } = spec.backup!;
    this.world.timeline.after(UPLOAD_MS, () => {
      this.store(content, keep);
      if (retention && "count" in retention) this.expire(retention.count, this.inUse(keep));
    });
  }

  /** Those of the schedule, the oldest first. */
  get ordinary(): string[] {
    return [...this.files.keys()].filter((name) => ORDINARY.test(name)).sort();
  }

  private expire(count: number, inUse: string | undefined): void {
    for (const name of this.ordinary.slice(0, -count).filter((each) => each !== inUse)) {
      this.onExpiry(name);
      this.files.delete(name);
    }
  }

  private inUse({ env = [] }: Container): string | undefined {
    const ref = env.find(({ name }) => name === "IN_USE")?.valueFrom?.configMapKeyRef;
    return ref && (this.world.configMaps.get(ref.name)?.data as Record<string, string> | undefined)?.[ref.key];
  }
}
