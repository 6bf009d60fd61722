import { basename, dirname } from "node:path";
import { bootstrapName, type HostSpec, type HostsSpec } from "../../../../config";
import { Failure, type SecretMaterial } from "../../../../engine/ports";
import {
  annotationsIn,
  bootstrapIn,
  environmentOf,
  type HostFile,
  isSameUnit,
  layoutOf,
  leafFiles,
  TEMPLATE_HASH,
  TRUST_BUNDLE_KEY,
} from "../../../../manifests";
import { frozen } from "../frozen";
import type { Pod, PodTemplate } from "../pods";
import { MachineData } from "./data";
import type { HostsWorld } from "./world";

/** Hash of a member whose service file somebody has edited, as the adapter for hosts names it. */
const EDITED = "edited";

const REQUIRED = "Id=etcd.service\nRequiredBy=patroni.service\n\nId=patroni.service\nActiveState=active\n";

/** What the engine does on one host; see `engine/adapters/hosts/scripts.ts`. */
export type Command = [name: string, ...args: unknown[]] | string;

/** Commands that change something on a host. */
export const CHANGING = [
  "write",
  "writeLeaf",
  "writeRevocations",
  "activate",
  "putBack",
  "prune",
  "remove",
  "uninstall",
  "retire",
  "wipe",
  "release",
  "schedule",
  "trial",
  "reader",
  "saveData",
  "endTrial",
  "writeData",
];

/**
 * One host: its files and its service. To the simulated world the service is a pod, which mounts the host's folders as if
 * they were Secrets and ConfigMaps.
 */
export class Machine {
  readonly name: string;
  readonly data: MachineData;
  private readonly files = new Map<string, string>();
  private readonly layout;
  /** The service file from which the running process was started. */
  private started = "";
  /** The service file as somebody has edited it last. */
  private edited: string | undefined;
  /** The service file before the last restart, until the member has served on the new one. */
  private previous: string | undefined;
  /** What the trial of a unit prints. */
  unitFault = "";
  /** Whether a running unit requires the member's. */
  isRequired = false;
  /** How often systemd has stopped that unit along with the member. */
  disturbances = 0;
  /** Nobody can log in before. */
  awayUntil = 0;
  /** No file can be written before. */
  fullUntil = 0;
  /** The free space for its data, in mebibytes. */
  freeMebibytes = 100_000;

  constructor(
    private readonly world: HostsWorld,
    place: HostSpec,
    readonly ordinal: number,
    /** Called when a restart takes effect that the engine has asked for. */
    private readonly evicting: (name: string) => void,
    private readonly deleting: (kind: string, name: string) => void,
  ) {
    this.name = place.name;
    this.data = new MachineData(world, this);
    this.layout = layoutOf(world.spec.hosts!);
  }

  get pod(): Pod | undefined {
    return this.world.pods.find(({ ordinal }) => ordinal === this.ordinal);
  }

  run(command: Command): unknown {
    if (typeof command === "string" && command.includes("snapshot save")) return this.data.save(command);
    if (typeof command === "string" && command.includes(" --version"))
      return `etcd Version: ${this.world.spec.version}`;
    if (typeof command === "string") return this.read(/^cat (\S+)/.exec(command)![1]!);
    const [name, ...args] = command as [string, ...never[]];
    const own = this.commands[name] ?? this.data.commands[name];
    if (!own) throw new Error(`a simulated host does not know the command ${name}`);
    return own(...args);
  }

  private readonly commands: Record<string, (...args: never[]) => unknown> = {
    inspect: () => this.inspect(),
    lacks: () => String(this.world.now() / 1000),
    write: (_hosts: unknown, files: HostFile[]) => this.write(files),
    writeLeaf: (hosts: HostsSpec, name: string, leaf: SecretMaterial) => this.write(leafFiles(hosts, name, leaf)),
    activate: (_hosts: unknown, expected: string) => this.activate(expected),
    // Simulated members log only to the journal.
    logFile: () => "",
    unitCheck: () => this.unitFault,
    dependents: () => ({ units: this.isRequired ? REQUIRED : "" }),
    putBack: () => this.putBack(),
    readFolder: (path: string) => this.folder(path),
    readRevocations: () => this.folder(this.layout.revocations),
    restartMarks: () =>
      Object.keys(this.folder(this.layout.state))
        .map((name) => `${this.layout.state}/${name}`)
        .filter((path) => path.startsWith(this.layout.restarted))
        .join("\n"),
    writeRevocations: (_hosts: unknown, files: Record<string, string>) =>
      this.write(
        Object.entries(files).map(([name, content]) => ({ path: `${this.layout.revocations}/${name}`, content })),
      ),
    prune: (path: string, keep: string[]) =>
      this.remove(Object.keys(this.folder(path)).flatMap((name) => (keep.includes(name) ? [] : `${path}/${name}`))),
    remove: (paths: string[]) => this.remove(paths),
    uninstall: () => this.reimage(),
    retire: () => this.retire(),
    wipe: () => {
      this.retire();
      this.world.deleteData(this);
    },
    release: () => {
      this.reimage();
      this.world.deleteData(this);
    },
    exchange: (_folder: string, file: HostFile, expected: string) => this.exchange(file, expected),
  };

  /** As the drop-in does it when the member reports that it serves. */
  noteServing(): void {
    if (this.pod?.ready && this.pod.phase === "running" && this.started === this.read(this.layout.unit))
      this.previous = undefined;
  }

  private putBack(): void {
    this.noteServing();
    if (this.previous === undefined) return;
    this.stopDependent();
    this.write([{ path: this.layout.unit, content: this.previous } as HostFile]);
    this.previous = undefined;
    if (this.pod!.ready) this.evicting(this.name);
    this.world.restart(this.pod!);
  }

  private stopDependent(): void {
    if (this.isRequired && this.pod) this.disturbances += 1;
  }

  private retire(): void {
    this.stopDependent();
    this.previous = undefined;
    this.files.delete(this.layout.unit);
    this.world.uninstall(this);
  }

  /** All files are gone, apart from the data. */
  reimage(): void {
    this.retire();
    this.files.clear();
    this.data.reimage();
    this.changed();
  }

  private read(path: string): string {
    return this.files.get(path) ?? "";
  }

  private folder(path: string): Record<string, string> {
    const own = [...this.files].filter(([name]) => dirname(name) === path);
    return Object.fromEntries(own.map(([name, content]) => [basename(name), content]));
  }

  private inspect(): Record<string, string> {
    const { pod, layout } = this;
    this.noteServing();
    const states = { running: "active", waiting: "activating", terminating: "deactivating" };
    const service = {
      ActiveState: pod ? states[pod.phase] : "inactive",
      LoadState: this.files.has(layout.unit) ? "loaded" : "not-found",
    };
    const process = pod?.phase === "running" ? environmentOf(this.started) : [];
    return {
      service: Object.entries(service)
        .map(([key, value]) => `${key}=${value}`)
        .join("\n"),
      process: process.join("\n"),
      unit: this.read(layout.unit),
      next: this.read(layout.nextUnit),
      previous: [undefined, this.read(layout.unit)].includes(this.previous) ? "" : "kept",
      record: this.read(layout.record),
      bootstrap: this.read(layout.bootstrap),
      lease: this.read(`${layout.state}/lease.json`),
      log: pod?.phase === "waiting" && pod.trouble ? JSON.stringify({ level: "fatal", msg: pod.trouble }) : "",
      notes: this.read(layout.notes),
      free: `${this.freeMebibytes} ${1024 ** 2}`,
      head: this.world.volumes.dataOn(this.ordinal) === undefined ? "" : "00",
      files: [...this.files.keys()].join("\n"),
      ...this.data.sections,
    };
  }

  private write(files: HostFile[]): void {
    for (const { path, content } of files) {
      if (this.world.now() < this.fullUntil)
        throw new Failure("other", `${this.name}: cat: write error: No space left on device`);
      this.files.set(path, content);
    }
    this.changed();
  }

  private remove(paths: string[]): void {
    for (const path of paths) {
      if (path === this.layout.trust) this.deleting("ConfigMap", this.own("trust"));
      else if (dirname(path) === this.layout.tls) this.deleting("Secret", this.own(basename(path)));
      for (const file of this.files.keys()) if (file === path || file.startsWith(`${path}/`)) this.files.delete(file);
    }
    this.changed();
  }

  private exchange(file: HostFile, expected: string): string {
    const { digest } = this.world;
    const live = this.files.get(file.path);
    if ((live === undefined ? "none" : digest(live)) !== expected) return "conflict";
    this.write([file]);
    return "written";
  }

  /** As systemd does it for `activateScript`: the restart goes on even if nobody hears the answer. */
  private activate(expected: string): string {
    const { pod, layout } = this;
    const unit = this.files.get(layout.unit);
    const next = this.read(layout.nextUnit);
    const hash = hashOf(pod?.phase === "running" ? this.started : (unit ?? ""));
    const now = unit === undefined ? "absent" : hash === hashOf(next) && unit !== next ? EDITED : hash;
    if (now !== expected) return "gone";
    if (next === "") throw new Failure("other", `${this.name}: cannot open ${layout.nextUnit}: No such file`);
    this.stopDependent();
    const served = pod?.ready && pod.phase === "running";
    this.write([{ path: layout.unit, content: next } as HostFile]);
    if (served) this.previous = unit;
    if (pod) {
      this.evicting(this.name);
      this.world.restart(pod);
    } else this.world.install(this);
    return "evicted";
  }

  /** Somebody adds a flag to the service file, and restarts the service. */
  edit(): void {
    const unit = this.files.get(this.layout.unit);
    if (unit === undefined || !this.pod) return;
    this.edited = unit.replace("ExecStart=", "Nice=5\nExecStart=");
    this.files.set(this.layout.unit, this.edited);
    this.world.crash(this.pod);
    this.pod.revision = EDITED;
  }

  /** Somebody deletes a certificate, or the trust bundle. */
  deleteFolder(choice: number): void {
    const folders = ["server", "peer", "client", "ca"];
    const path = `${this.layout.tls}/${folders[choice % folders.length]}/`;
    for (const file of this.files.keys()) if (file.startsWith(path)) this.files.delete(file);
    this.changed();
  }

  /** Everything that all hosts have in common after an update; and whether the service file is the one that was written last. */
  get content(): string {
    const { inUse, nextUnit, notes, state, unit } = this.layout;
    const common = [...this.files].filter(
      ([path]) => ![unit, nextUnit, notes, inUse, `${state}/lease.json`].includes(path),
    );
    return JSON.stringify([common.sort(), isSameUnit(this.read(unit), this.read(nextUnit))]);
  }

  /** systemd reads the service file at each start. */
  load(pod: Pod): void {
    this.started = this.read(this.layout.unit);
    pod.template = this.templateOf(this.started);
    // A service file that somebody has edited keeps its hash. An update restores it with a restart.
    pod.revision = this.started === this.edited ? EDITED : hashOf(this.started);
    pod.uid = pod.revision;
  }

  /** A service file in the form of a pod template: its stage, and which folders etcd reads. */
  private templateOf(unit: string): PodTemplate {
    const folder = (flag: string) => new RegExp(`--${flag}=(\\S+)`).exec(unit)?.[1];
    const leaves = [folder("cert-file"), folder("peer-cert-file")].filter((path) => path !== undefined);
    const trust = folder("peer-trusted-ca-file");
    const variables = ["ETCD_INITIAL_CLUSTER", "ETCD_INITIAL_CLUSTER_STATE"];
    const bootstrap = this.own(bootstrapName(this.world.spec));
    return frozen({
      metadata: { annotations: annotationsIn(environmentOf(unit)) },
      spec: {
        volumes: [
          ...leaves.map((path) => ({ secret: { secretName: this.own(basename(dirname(path))) } })),
          ...(trust
            ? [{ configMap: { name: this.own("trust"), items: [{ key: basename(trust), path: trust }] } }]
            : []),
          // Like a missing volume, a failed assertion keeps the member from starting.
          ...(unit.includes("AssertFileNotEmpty=") ? [{ configMap: { name: this.own("revocations") } }] : []),
        ],
        containers: [
          {
            image: "",
            args: unit.match(/--(snapshot-count|quota-backend-bytes|client-crl-file)=\S+/g) ?? undefined,
            env: variables.map((name) => ({ name, valueFrom: { configMapKeyRef: { name: bootstrap, key: name } } })),
          },
        ],
      },
    });
  }

  /** Each host has its own copy of everything. */
  private own(name: string): string {
    return `${name}@${this.name}`;
  }

  /** Shows the simulated world what the files hold now. etcd reads its certificates at every handshake. */
  private changed(): void {
    const { certManager, configMaps, kubelet, spec } = this.world;
    for (const folder of ["server", "peer", "client"]) {
      const { "tls.crt": certificate, "tls.key": key } = this.folder(`${this.layout.tls}/${folder}`);
      const name = this.own(folder);
      if (certificate === undefined || key === undefined) certManager.secrets.delete(name);
      else if (certManager.secrets.get(name)?.certificate !== certificate)
        certManager.giveSecret(name, { certificate, key, ca: "" });
    }
    const bootstrap = bootstrapIn(this.read(this.layout.bootstrap));
    this.show(configMaps, this.own(bootstrapName(spec)), bootstrap);
    const trust = this.folder(this.layout.trust);
    this.show(configMaps, this.own("trust"), Object.keys(trust).length > 0 ? trust : undefined);
    const { crl } = this.folder(this.layout.revocations);
    if (crl) configMaps.set(this.own("revocations"), { binaryData: { "revoked.crl": crl } });
    else configMaps.delete(this.own("revocations"));
    this.world.noteBundle();
    const next = this.files.get(this.layout.nextUnit);
    if (next !== undefined) this.world.noteTemplate(this.templateOf(next), hashOf(next));
    if (this.pod?.phase === "running") kubelet.refreshFiles(this.pod);
  }

  private show(into: HostsWorld["configMaps"], name: string, data: Record<string, string> | undefined): void {
    if (data === undefined) into.delete(name);
    else into.set(name, frozen({ apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data }));
  }

  /** The CAs that clients on this host trust. */
  get bundle(): string {
    return this.read(`${this.layout.trust}/${TRUST_BUNDLE_KEY}`);
  }
}

function hashOf(unit: string): string {
  return annotationsIn(environmentOf(unit))[TEMPLATE_HASH] ?? "";
}
