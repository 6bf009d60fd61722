import { basename } from "node:path";
import { claimName } from "../../../../engine/data";
import { Failure, type HostTrial } from "../../../../engine/ports";
import type { Content } from "../data/content";
import { TrialEtcd } from "../trial";
import type { Machine } from "./machine";
import type { HostsWorld } from "./world";

const KILLED = { code: "128" };

/** What `engine/adapters/hosts/data-scripts.ts` keeps on one host beside its member: snapshots, their timer, and trials. */
export class MachineData {
  readonly snapshots = new Set<string>();
  /** Names of the folders that trials have left. Their content is in the world's volumes. */
  private readonly copies = new Set<string>();
  private timer = "";
  trial: TrialEtcd | undefined;
  private exit: object = KILLED;
  /** Whether etcdctl and etcdutl are installed. */
  hasTools = true;

  constructor(
    private readonly world: HostsWorld,
    private readonly machine: Machine,
  ) {}

  readonly commands = {
    tools: (_hosts, tools: string[]) => (this.hasTools ? "" : tools.map((tool) => `/usr/bin/${tool}`).join("\n")),
    list: () => [...this.snapshots].join("\n"),
    schedule: (_hosts, files: { content: string }[]) => {
      this.timer = files.map(({ content }) => content).join("");
    },
    trial: (_hosts, from: HostTrial["from"], { dataDir }) => this.startTrial(from, basename(dataDir)),
    reader: () => this.startReader(),
    saveData: (_hosts, _directory, name: string) => this.saveData(name),
    trialExit: () => (this.trial ? {} : this.exit),
    endTrial: (_hosts, copies: string[]) => {
      [this.trial, this.exit] = [undefined, KILLED];
      for (const copy of copies) this.delete(copy);
    },
    writeData: (_hosts, copy: string, flags: string[]) => this.write(copy, flags),
  };

  get sections(): Record<string, string> {
    const timer = this.timer && "ActiveState=active";
    return { copies: [...this.copies].join("\n"), schedule: this.timer, timer };
  }

  /** The script of the timer. */
  save(script: string): string {
    const { snapshots } = this.world;
    const member = this.world.member(this.machine);
    const content = member && this.world.available(member) && snapshots.take();
    if (!content) throw new Failure("other", `${this.machine.name}: Error: context deadline exceeded`);
    const name = snapshots.store(content, { args: [script] });
    snapshots.saved = { name, at: this.world.now() };
    this.snapshots.add(name);
    return name;
  }

  reimage(): void {
    this.timer = "";
    this.trial = undefined;
  }

  private get claim(): string {
    return claimName(this.world.spec, this.machine.ordinal);
  }

  private startReader(): void {
    const { world, machine } = this;
    if (machine.pod) world.onEmptyStart(`the data of ${machine.name} is read while its member runs`);
    const content = world.volumes.replay(this.claim);
    if (content && !content.damaged) this.trial = new TrialEtcd(`${machine.name}/trial`, content);
    else this.exit = { code: "1", reason: content ? "invalid database" : "cannot fetch cluster info from peer urls" };
  }

  private saveData(name: string): void {
    const { snapshots, volumes } = this.world;
    const content = volumes.database(this.claim);
    if (!content) throw new Failure("other", `${this.machine.name}: cp: No such file or directory`);
    snapshots.files.set(name, content);
    snapshots.saved = { name, at: this.world.now() };
    this.snapshots.add(name);
  }

  private startTrial(from: HostTrial["from"], into: string): object {
    this.delete(into);
    const found = this.read(from);
    if (!found) return { code: "1", reason: "Error: no such file or directory" };
    if (found.damaged) return { code: "1", reason: "Error: expected sha256 [1], got [2]" };
    if (into !== "trial") this.world.volumes.copy(into, found);
    this.copies.add(into);
    this.trial = new TrialEtcd(`${this.machine.name}/trial`, found);
    return {};
  }

  private read(from: HostTrial["from"]): Content | undefined {
    const { snapshots, volumes } = this.world;
    const own = this.claim;
    const name = from && "snapshot" in from ? basename(from.snapshot) : (from?.copy ?? own);
    if (![own, ...this.snapshots, ...this.copies].includes(name)) return undefined;
    const file = snapshots.files.get(name);
    const content = file ?? volumes.database(name);
    return content && { ...content, origin: file ? name : (content.origin ?? name) };
  }

  private write(copy: string, flags: string[]): object {
    const { world, machine } = this;
    if (world.pods.length > 0) world.onEmptyStart("data is written while members run");
    const content = this.read({ copy });
    if (!content) return { code: "1", reason: "Error: no such file or directory" };
    if (world.volumes.dataOn(machine.ordinal)) throw new Failure("other", `${machine.name}: mv: Directory not empty`);
    const bump = Number(flags.find((flag) => flag.startsWith("--bump-revision="))?.split("=")[1]);
    world.data.begin({ ...content, revision: content.revision + bump }, world.spec.version, machine.ordinal);
    return {};
  }

  private delete(copy: string): void {
    if (this.copies.delete(copy) && copy !== "trial") this.world.deleteCopy(copy);
  }
}
