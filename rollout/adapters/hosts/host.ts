import { createHash } from "node:crypto";
import { createReadStream, readFileSync } from "node:fs";
import { dirname } from "node:path/posix";
import type { Duplex } from "node:stream";
import { type EtcdSpec, type HostSpec, type HostsAccess, type HostsSpec, METRICS_PORT } from "../../../config";
import {
  annotationsIn,
  bootstrapIn,
  closedMembers,
  dialledAddress,
  environmentOf,
  type HostFile,
  type HostLayout,
  isSameUnit,
  layoutOf,
  metricsAddress,
  placeIn,
  quote,
  TEMPLATE_HASH,
  type Tool,
  TRUST_BUNDLE_KEY,
  toolPath,
  type UnitPlace,
} from "../../../manifests";
import type { ExitCause, LivePod, Schedule, SecretMaterial } from "../../ports";
import { type HttpAnswer, tryGet } from "../etcd";
import { exitCause, lastError } from "../exit-reason";
import { expandHome } from "../home";
import { ForeignMember, readRunning, runningScript } from "./adoption";
import { configuredHash } from "./configured-hash";
import { stampOf } from "./copied-binary";
import { HostError } from "./host-error";
import { Readiness } from "./readiness";
import { activateScript, inspectScript, sectionsOf, writeLeafScript, writeScript } from "./scripts";
import type { Ssh } from "./ssh";
import { unitFailure } from "./unit-failure";
import { nameIn } from "./verified-name";

/** Enough for a large binary over a slow connection. */
const UPLOAD_TIMEOUT_MS = 600_000;

export interface HostState {
  /** Annotations of the template from which the running process was started; absent if none runs. */
  running?: Record<string, string>;
  /** Annotations of the installed service file; absent if none is installed. */
  installed?: Record<string, string>;
  /** Annotations of the next service file, which may not be installed yet. */
  next?: Record<string, string>;
  /**
   * Whether somebody has edited the installed service file (it differs from the next one, but has its hash), or made the
   * member run another program than the copied etcd.
   */
  edited: boolean;
  installedText: string;
  /** The next service file. */
  nextText: string;
  /** Whether the member has that file, but for the hash, which changes with the list of hosts. */
  isUpToDate: boolean;
  /** Whether the copied etcd, which the next service file starts, is missing or was replaced. */
  lacksBinary: boolean;
  /** Annotations of the workload. */
  record?: Record<string, string>;
  /** Certificates and CAs that etcd reads, and the trust bundle for clients on the same host. */
  needed: string[];
  /** The files in the folder for certificates. */
  files: string[];
  /** The first names in the data directory. */
  data: string[];
  /** The first files in the folder for certificates, if this program has never written to the host. */
  strangers: string[];
  /** Service file of the same name that was not written by this program. Its package may have installed it. */
  foreign?: string;
  /** The certificate in the server's folder, PEM. */
  leaf: string;
  /** Properties of the service, as `systemctl show` prints them. */
  service: Record<string, string>;
  /** The end of the member's log, if its service has failed and does not run again yet. */
  log: string;
  /** The first bytes of a file of etcd's write-ahead log; absent if there is none. */
  logHead?: Buffer;
  /** The free space for the data directory, in bytes; absent if that does not exist. */
  freeBytes?: number;
  /** The content of bootstrap.env. */
  bootstrap: string;
  /** The mark of data that was kept; empty if there is none. */
  kept: string;
  hasLease: boolean;
  place: UnitPlace;
  /** This host's copy of the `Notes`. */
  notes: string;
  copies: string[];
  schedule: Schedule;
}

/** Stands for the template hash of a member that does not run and is not about to start. */
const STOPPED = "stopped";

/** Stands for the template hash of a member whose service file somebody has edited, or whose etcd was replaced. */
const EDITED = "edited";

function filesIn(unit: string, { trust }: HostLayout): string[] {
  const own = [...unit.matchAll(/^ *--(?:peer-)?(?:cert|key|trusted-ca)-file=(\S+)/gm)].map(([, path]) => path!);
  return own.length > 0 ? [...new Set([...own, `${trust}/${TRUST_BUNDLE_KEY}`])] : [];
}

/** The service file that systemd uses, or would use, for a service that was not installed by this program. */
function foreignUnit(unit: string, written: string, { LoadState, FragmentPath }: Record<string, string>) {
  if (FragmentPath) return FragmentPath;
  // systemd has no file for some services, such as masked ones.
  return written !== "" || !["", "not-found"].includes(LoadState ?? "") ? unit : undefined;
}

/** Whether systemd has stopped a service for good: it is not restarting, and systemd will not try again. */
function isIdle({ ActiveState = "", Job = "" }: Record<string, string>): boolean {
  return !/[1-9]/.test(Job) && ["inactive", "failed"].includes(ActiveState);
}

/** The journal also has the errors of earlier starts, so the disk has the last word on missing data. */
function exitOf({ log, logHead, bootstrap }: HostState): ExitCause {
  const cause = exitCause(log);
  if (cause !== "not-joined") return cause;
  if (logHead) return "other";
  return closedMembers(bootstrapIn(bootstrap)) ? "lost-data" : cause;
}

function dataIn({
  head,
  bootstrap = "",
  kept = "",
  lease,
  notes = "",
  copies = "",
}: Record<string, string>): Pick<HostState, "logHead" | "bootstrap" | "kept" | "hasLease" | "notes" | "copies"> {
  const logHead = head ? Buffer.from(head.replace(/\s/g, ""), "hex") : undefined;
  return { logHead, bootstrap, kept: kept.trim(), hasLease: Boolean(lease), notes, copies: linesOf(copies) };
}

function spaceIn({ free = "" }: Record<string, string>): Pick<HostState, "freeBytes"> {
  const [, blocks, size] = /^(\d+) (\d+)$/m.exec(free) ?? [];
  return blocks === undefined ? {} : { freeBytes: Number(blocks) * Number(size) };
}

function scheduleIn({ schedule: files = "", timer = "", failure }: Record<string, string>): Schedule {
  return { files, isActive: timer.includes("ActiveState=active"), failure: failure?.trim() };
}

function digestOf(file: string): string {
  return createHash("sha256").update(readFileSync(file)).digest("hex");
}

export function linesOf(text: string): string[] {
  return text.split("\n").filter((line) => line !== "");
}

/** One host of the cluster. */
export class Host {
  readonly #readiness = new Readiness((path, timeoutMs) => this.#page(path, timeoutMs));
  constructor(
    readonly ssh: Ssh,
    readonly place: HostSpec,
    readonly ordinal: number,
    private readonly hosts: HostsSpec,
    /** Whether a member that somebody else has set up may be taken over. */
    private readonly adopts: boolean,
  ) {}

  get name(): string {
    return this.place.name;
  }

  async state(): Promise<HostState> {
    const sections = sectionsOf(await this.ssh.run(inspectScript(this.hosts)));
    const { service = "", process = "", unit = "", next = "", record = "" } = sections;
    const { files = "", data = "", strangers = "", leaf = "", log = "" } = sections;
    const properties = Object.fromEntries(
      service
        .split("\n")
        .flatMap((line) => [/^(\w+)=(.*)$/.exec(line)?.slice(1) ?? []])
        .filter((pair) => pair.length === 2),
    );
    const running = annotationsIn(process.split("\n"));
    const installed = annotationsIn(environmentOf(unit));
    const wanted = annotationsIn(environmentOf(next));
    const isNext = TEMPLATE_HASH in installed && installed[TEMPLATE_HASH] === wanted[TEMPLATE_HASH];
    const runsOther = TEMPLATE_HASH in running && this.#isOther(sections.program, next);
    return {
      running: TEMPLATE_HASH in running ? running : undefined,
      installed: TEMPLATE_HASH in installed ? installed : undefined,
      next: next ? wanted : undefined,
      edited: isNext && (unit !== next || runsOther),
      installedText: unit,
      nextText: next,
      isUpToDate: isSameUnit(unit, next) && !runsOther,
      lacksBinary: this.#isOther(sections.binary || "none", next),
      record: record ? JSON.parse(record) : undefined,
      needed: filesIn(unit, this.layout()),
      files: linesOf(files),
      data: linesOf(data),
      strangers: linesOf(strangers),
      foreign: TEMPLATE_HASH in installed ? undefined : foreignUnit(this.layout().unit, unit, properties),
      leaf,
      service: properties,
      log,
      ...dataIn(sections),
      ...spaceIn(sections),
      schedule: scheduleIn(sections),
      place: placeIn(TEMPLATE_HASH in installed ? unit : next),
    };
  }

  /** Whether etcd's log is in another folder than that of the config. */
  async hasLogElsewhere(dataDir = this.hosts.dataDir): Promise<boolean> {
    if (dataDir === this.hosts.dataDir) return false;
    return Boolean(sectionsOf(await this.ssh.run(inspectScript({ ...this.hosts, dataDir }))).head);
  }

  /** Whether a program, by the time of its modification, is not the copied etcd that the next service file starts. */
  #isOther(modified = "", next: string): boolean {
    const { binary } = this.hosts;
    const stamp = next.includes(`\nExecStart=${binary} `) ? stampOf(binary) : undefined;
    return stamp !== undefined && !["", stamp].includes(modified.trim());
  }

  /** The member that somebody else has set up; undefined if none runs, or if it may not be taken over. */
  async foreignMember(): Promise<ForeignMember | undefined> {
    if (!this.adopts) return undefined;
    const etcd = readRunning(await this.ssh.run(runningScript(this.hosts.service)));
    return etcd && new ForeignMember(this.ssh, etcd, dialledAddress(this.place));
  }

  /** Opens a connection from the host itself to a port of its member. */
  async open(port: number): Promise<Duplex> {
    const address = port === METRICS_PORT ? metricsAddress(this.place) : dialledAddress(this.place);
    try {
      return await this.ssh.forward(address, port);
    } catch (error) {
      const foreign = await this.foreignMember();
      if (!foreign) throw error;
      return foreign.open(port);
    }
  }

  /** The member in the form of a pod; undefined if none is installed. */
  async pod(spec?: EtcdSpec): Promise<LivePod | undefined> {
    const state = await this.state();
    const { running, installed, edited, service, foreign, leaf, log, freeBytes } = state;
    if (!installed)
      return foreign === undefined ? undefined : (await this.foreignMember())?.pod(this.name, this.ordinal);
    const terminating = service.ActiveState === "deactivating";
    // The hash is that of the running process, or of the service file that systemd is about to start. A stopped member
    // gets a hash that no template has, so that the walk starts it.
    const found = (running ?? (isIdle(service) ? { [TEMPLATE_HASH]: STOPPED } : installed))[TEMPLATE_HASH] ?? STOPPED;
    const hash = edited && found === installed[TEMPLATE_HASH] ? EDITED : found;
    const present = hash === installed[TEMPLATE_HASH] && this.#presentHash(state, spec);
    const alias = present ? { [TEMPLATE_HASH]: present } : undefined;
    const serves = () =>
      this.ssh.memory?.recall([this.name], () => this.#readiness.isReady()) ?? this.#readiness.isReady();
    const ready = running !== undefined && !terminating && (await serves());
    return {
      name: this.name,
      uid: hash,
      ordinal: this.ordinal,
      revision: alias ? alias[TEMPLATE_HASH] : hash,
      ready,
      terminating,
      annotations: { ...(running ?? installed), ...alias },
      ...nameIn(leaf, this.name),
      ...(freeBytes !== undefined && { freeBytes }),
      trouble: running === undefined ? this.#trouble(service, log) : undefined,
      ...(running ? { running: true } : log.trim() && { exit: exitOf(state) }),
      ...(!running && !terminating && unitFailure(service, log, isIdle(service))),
    };
  }

  /** The hash of the installed service file with today's list of hosts, if that is known. */
  #presentHash({ isUpToDate, next, installedText }: HostState, spec?: EtcdSpec): string | undefined {
    if (isUpToDate) return next![TEMPLATE_HASH];
    // A failed update has left another next file, which a revert replaces without a restart.
    const configured = spec && configuredHash(spec, this.name, installedText);
    return configured === next?.[TEMPLATE_HASH] ? undefined : configured;
  }

  /** Writes files and creates the folders for them. */
  async write(files: HostFile[]): Promise<void> {
    await this.ssh.run(writeScript(this.hosts, files));
  }

  async writeLeaf(name: string, leaf: SecretMaterial): Promise<void> {
    await this.ssh.run(writeLeafScript(this.hosts, name, leaf));
  }

  /**
   * Installs the next service file and restarts the member. Does nothing and returns `gone` if the member's template
   * hash is no longer the expected one.
   */
  async activate(expected: string): Promise<"evicted" | "gone"> {
    const output = await this.ssh.run(activateScript(this.hosts, expected));
    return output.trim().endsWith("evicted") ? "evicted" : "gone";
  }

  /** Copies etcd to the host, unless the host has it. */
  async upload({ file, sha256 }: NonNullable<HostsAccess["upload"]>): Promise<void> {
    await this.#copy(this.hosts.binary, sha256, () => {
      const digest = digestOf(expandHome(file));
      if (digest === sha256) return expandHome(file);
      throw new HostError(
        "Command",
        this.name,
        `binary.file ${file} has the SHA-256 ${digest}, but binary.sha256 is ${sha256}`,
      );
    });
  }

  /** The same for a tool that comes with it. */
  uploadTool(tool: Tool, file: string): Promise<void> {
    return this.#copy(toolPath(this.hosts, tool), digestOf(file), () => file);
  }

  async #copy(target: string, sha256: string, source: () => string): Promise<void> {
    const path = quote(target);
    const stamp = `touch -d @${stampOf(this.hosts.binary)}`;
    const hasIt = `echo ${quote(`${sha256}  ${target}`)} | sha256sum -c --status 2>/dev/null`;
    const found = await this.ssh.run(`if ${hasIt}; then ${stamp} ${path}; echo found; fi\n`);
    if (found.trim() === "found") return;
    const folder = quote(dirname(target));
    const command = `set -e; umask 022; mkdir -p ${folder}; cat >${path}.new; chmod 0755 ${path}.new; echo "${sha256}  ${path}.new" | sha256sum -c --quiet; ${stamp} ${path}.new; mv -f ${path}.new ${path}`;
    await this.ssh.feed(`/bin/sh -c ${quote(command)}`, createReadStream(source()), UPLOAD_TIMEOUT_MS);
  }

  /**
   * An error if the SSH server forwards no connections, so that members cannot be asked. No member needs to run: if the
   * host refuses the connection, the server has forwarded it.
   */
  async lacksForwarding(): Promise<string[]> {
    try {
      (await this.ssh.forward(metricsAddress(this.place), METRICS_PORT)).destroy();
    } catch (error) {
      if (error instanceof HostError && error.reason === "Forwarding") return [error.message];
    }
    return [];
  }

  async #page(path: string, timeoutMs: number): Promise<HttpAnswer | undefined> {
    const address = metricsAddress(this.place);
    const connection = await this.ssh.forward(address, METRICS_PORT).catch(() => undefined);
    return connection && tryGet(connection, address, path, timeoutMs);
  }

  #trouble(service: Record<string, string>, log: string): string {
    const { ActiveState = "unknown", SubState = "", Result = "", ExecMainStatus = "" } = service;
    const ended = Result && Result !== "success" ? `: ${Result}, exit status ${ExecMainStatus}` : "";
    const state = `its service ${this.hosts.service} is ${ActiveState} (${SubState})${ended}`;
    return [state, lastError(log)].filter(Boolean).join(": ");
  }

  layout() {
    return layoutOf(this.hosts);
  }
}
