import { basename, dirname } from "node:path/posix";
import type { HostsAccess, HostsSpec, RuleAndFix } from "../../../config";
import { type Bootstrap, bootstrapFile, layoutOf, OWNER, quote, rootFile, trustFiles } from "../../../manifests";
import type {
  AdoptionProblem,
  DependentUnit,
  FoundHost,
  HostFacts,
  HostsPort,
  KeptData,
  LivePod,
  LostFolder,
  PreviousCertificate,
} from "../../ports";
import type { HostsDeleting } from "../../ports/deleting";
import type { HostsStopping } from "../../ports/stopping";
import { putBackScript } from "./activation-scripts";
import {
  etcdServicesScript,
  otherProgram,
  previousCertificatesScript,
  readPreviousCertificates,
  runningScript,
} from "./adoption";
import { binaryVersions } from "./binary-version";
import { wipeScript } from "./data-scripts";
import { readFacts } from "./facts";
import { foreignFileProblems, otherEtcdOn } from "./foreign-files";
import type { Host } from "./host";
import { jointFailure } from "./host-error";
import { type HostState, linesOf } from "./host-state";
import type { NotesFiles } from "./notes";
import type { PreviousHosts } from "./previous-hosts";
import {
  readFolderScript,
  removeScript,
  restartMarksScript,
  retireScript,
  sectionsOf,
  uninstallScript,
} from "./scripts";

/** Manages what is installed on the hosts: detects existing installations, and starts, restores and removes members. */
export class Installation implements HostsPort, HostsStopping, HostsDeleting {
  readonly #hosts: Host[];
  readonly #spec: HostsSpec;
  /** Whether members that somebody else set up may be adopted. */
  readonly #adopts: boolean;
  readonly #upload: HostsAccess["upload"];
  readonly #notes: NotesFiles;
  readonly #previous: PreviousHosts;

  constructor(
    hosts: Host[],
    spec: HostsSpec,
    { adopt, upload }: HostsAccess,
    notes: NotesFiles,
    previous: PreviousHosts,
  ) {
    this.#notes = notes;
    this.#previous = previous;
    this.#hosts = hosts;
    this.#spec = spec;
    this.#adopts = adopt === true;
    this.#upload = upload;
  }

  async survey(): Promise<HostFacts[]> {
    const found = await Promise.allSettled(this.#hosts.map(readFacts));
    const errors = found.flatMap((each) => (each.status === "rejected" ? [(each.reason as Error).message] : []));
    if (errors.length > 0) throw jointFailure(found, errors);
    return found.flatMap((each) => (each.status === "fulfilled" ? [each.value] : []));
  }

  binaryVersions(): Promise<Record<string, string>> {
    return binaryVersions(this.#hosts, this.#spec, this.#upload);
  }

  start(names: string[]): Promise<void> {
    return this.#on(names, (host) => host.activate("absent"));
  }

  retire(names: string[]): Promise<void> {
    return this.#on(names, ({ ssh }) => ssh.run(retireScript(this.#spec)));
  }

  putBack(name: string): Promise<void> {
    return this.#on([name], ({ ssh }) => ssh.run(putBackScript(this.#spec)));
  }

  forgetPrevious(names: string[]): Promise<void> {
    const { previous, unadopted } = layoutOf(this.#spec);
    return this.#on(names, ({ ssh }) => ssh.run(removeScript([previous, unadopted])));
  }

  async unitFaults(name: string, unit?: string): Promise<RuleAndFix[]> {
    return (await this.#hosts.find((host) => host.name === name)?.unitFaults(unit)) ?? [];
  }

  async dependents(name: string, service?: string): Promise<DependentUnit[]> {
    return (await this.#hosts.find((host) => host.name === name)?.dependents(service)) ?? [];
  }

  previousDependents({ name }: { name: string }, owner: string): Promise<DependentUnit[]> {
    return this.#previous.dependents(name, owner);
  }

  wipe(names: string[], keeps = false): Promise<void> {
    return this.#on(names, ({ ssh }) => ssh.run(wipeScript(this.#spec, keeps)));
  }

  annotate(annotations: Record<string, string>): Promise<void> {
    return this.#notes.change({ annotations });
  }

  previousPod({ name }: { name: string }): Promise<LivePod | undefined> {
    return this.#previous.pod(name);
  }

  release({ name }: { name: string }, owner: string): Promise<void> {
    return this.#previous.release(name, owner);
  }

  writeBootstrap(names: string[], data: Bootstrap): Promise<void> {
    return this.#on(names, (host) => host.write([bootstrapFile(this.#spec, data)]));
  }

  writeOwner(names: string[], owner: string): Promise<void> {
    return this.#on(names, async (host) => {
      const { record } = await host.state();
      await host.write([rootFile(host.layout().record, JSON.stringify({ ...record, [OWNER]: owner }))]);
    });
  }

  async keep(marks: KeptData[]): Promise<void> {
    const write = (mark: KeptData) =>
      this.#on([mark.member], (host) => host.write([rootFile(host.layout().kept, JSON.stringify(mark))]));
    await Promise.all(marks.map(write));
  }

  forgetKept(names: string[]): Promise<void> {
    return this.#on(names, (host) => host.ssh.run(removeScript([host.layout().kept])));
  }

  async occupied(): Promise<AdoptionProblem[]> {
    const found = await this.#each(async (host) => {
      const state = await host.state();
      const etcd = state.overwritten ? (await host.foreignMember())?.etcd : undefined;
      return [
        ...foreignFileProblems(host.name, state, this.#spec, this.#adopts),
        ...otherEtcdOn(host.name, etcd, this.#spec),
      ];
    });
    return found.flat();
  }

  async adoption(): Promise<FoundHost[] | undefined> {
    if (!this.#adopts) return undefined;
    const states = await this.#each((host) => host.state());
    if (states.every(({ installed }) => installed !== undefined)) return undefined;
    return Promise.all(this.#hosts.map((host, i) => this.#foundOn(host, states[i]!)));
  }

  async #foundOn(host: Host, { installed, foreign }: HostState): Promise<FoundHost> {
    if (installed) return { isOwn: true };
    const member = await host.foreignMember(true);
    if (member) return { isOwn: false, etcd: await member.describe() };
    if (foreign === undefined) return { isOwn: false, services: linesOf(await host.ssh.run(etcdServicesScript())) };
    return { isOwn: false, other: otherProgram(await host.ssh.run(runningScript(this.#spec.service))) };
  }

  async previousCertificates(): Promise<PreviousCertificate[]> {
    const found = await this.#each(async (host) => {
      const { formerFiles, installed, overwritten } = await host.state();
      const foreign = installed && !overwritten ? undefined : await host.foreignMember();
      const recorded = formerFiles.length > 0 && `printf '%s\\n' ${formerFiles.map(quote).join(" ")}`;
      const listing = foreign?.certificateListing() ?? recorded;
      return listing
        ? readPreviousCertificates(host.name, await host.ssh.run(previousCertificatesScript(listing)))
        : [];
    });
    return found.flat();
  }

  async restartMarks(): Promise<string[]> {
    return (await this.#each(({ ssh }) => ssh.run(restartMarksScript(this.#spec)))).flatMap(linesOf);
  }

  async lostFolders(): Promise<LostFolder[]> {
    const states = await this.#each((host) => host.state());
    return this.#hosts.flatMap(({ name }, i) => {
      const { needed, files, lacksBinary } = states[i]!;
      const lost = needed.filter((path) => !files.includes(path));
      const binary = lacksBinary ? [{ host: name, path: dirname(this.#spec.binary), source: "binary.file" }] : [];
      const folders = [...new Set(lost.map(dirname))].map((folder) => {
        const inFolder = lost.filter((path) => dirname(path) === folder);
        const sources = this.#hosts.filter((_, other) => inFolder.every((path) => states[other]!.files.includes(path)));
        // A host without data may have the files of an old install script.
        const source = sources.find((host) => states[this.#hosts.indexOf(host)]!.logHead) ?? sources[0];
        return { host: name, path: folder, ...(source && { source: source.name }) };
      });
      return [...binary, ...folders];
    });
  }

  async restoreFolders(lost: LostFolder[]): Promise<void> {
    const { trust } = this.#hosts[0]!.layout();
    await Promise.all(
      lost.map(async ({ host: name, path, source }) => {
        const [host, from] = [name, source].map((each) => this.#hosts.find((one) => one.name === each));
        if (path === dirname(this.#spec.binary) && this.#upload) return host?.upload(this.#upload);
        if (!host || !from) return;
        const files = sectionsOf(await from.ssh.run(readFolderScript(path)));
        const folder = basename(path);
        const { "tls.crt": certificate = "", "tls.key": key = "" } = files;
        if (path === trust) await host.write(trustFiles(this.#spec, files));
        else await host.writeLeaf(folder, { certificate, key });
      }),
    );
  }

  uninstall(names: string[]): Promise<void> {
    return this.#on(names, ({ ssh }) => ssh.run(uninstallScript(this.#spec)));
  }

  async #on(names: string[], body: (host: Host) => Promise<unknown>): Promise<void> {
    await Promise.all(this.#hosts.filter(({ name }) => names.includes(name)).map(body));
  }

  #each<T>(body: (host: Host) => Promise<T>): Promise<T[]> {
    return Promise.all(this.#hosts.map(body));
  }
}
