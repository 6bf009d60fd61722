import { createHash } from "node:crypto";
import { createReadStream, readFileSync } from "node:fs";
import { dirname } from "node:path/posix";
import type { Duplex } from "node:stream";
import {
  type EtcdSpec,
  type HostSpec,
  type HostsAccess,
  type HostsSpec,
  METRICS_PORT,
  type RuleAndFix,
} from "../../../config";
import {
  bootstrapIn,
  closedMembers,
  dialledAddress,
  filesOfUnit,
  flagsIn,
  type HostFile,
  layoutOf,
  listenersIn,
  metricsAddress,
  quote,
  TEMPLATE_HASH,
  type Tool,
  TRUST_BUNDLE_KEY,
  toolPath,
} from "../../../manifests";
import type { DependentUnit, ExitCause, LivePod, SecretMaterial } from "../../ports";
import { type HttpAnswer, tryGet } from "../etcd";
import { exitCause, exitLine } from "../exit-reason";
import { expandHome } from "../home";
import { activateScript } from "./activation-scripts";
import { type ForeignMember, findForeignMember, overwrittenPod } from "./adoption";
import { configuredHash } from "./configured-hash";
import { stampOf } from "./copied-binary";
import { dependentsScript, readDependents } from "./dependent-scripts";
import { HostError } from "./host-error";
import { type HostState, readState } from "./host-state";
import { Readiness } from "./readiness";
import { inspectScript, logFileScript, readFolderScript, sectionsOf, writeLeafScript, writeScript } from "./scripts";
import type { Ssh } from "./ssh";
import { readFaults, unitCheckScript } from "./unit-check-scripts";
import { unitFailure } from "./unit-failure";
import { nameIn } from "./verified-name";

type Opening = Promise<Duplex | undefined>;

/** Enough for a large binary over a slow connection. */
const UPLOAD_TIMEOUT_MS = 600_000;

/** Placeholder for the template hash of a member that is not running and is not about to start. */
const STOPPED = "stopped";

/** Placeholder for the template hash of a member whose unit file was edited, or whose etcd binary was replaced. */
const EDITED = "edited";

/** Whether systemd has stopped a service for good: it is not restarting, and systemd will not try again. */
function isIdle({ ActiveState = "", Job = "" }: Record<string, string>): boolean {
  return !/[1-9]/.test(Job) && ["inactive", "failed"].includes(ActiveState);
}

/** The journal also contains errors from previous starts, so the disk decides whether data is missing. */
function exitOf({ log, logHead, bootstrap }: HostState): ExitCause {
  const cause = exitCause(log);
  if (cause !== "not-joined") return cause;
  if (logHead) return "other";
  return closedMembers(bootstrapIn(bootstrap)) ? "lost-data" : cause;
}

/** systemd counts a restart only after its pause. The previous unit cannot help a member that has lost its data. */
function adoptionOf({ service: { NRestarts, SubState = "" }, logHead }: HostState): "watched" | "crashed" {
  return logHead && (Number(NRestarts) > 0 || SubState.startsWith("auto-restart")) ? "crashed" : "watched";
}

function digestOf(file: string): string {
  return createHash("sha256").update(readFileSync(file)).digest("hex");
}

/** One host of the cluster. */
export class Host {
  readonly #readiness = new Readiness();
  /** As of the last call to `state`. */
  #isOverwritten = false;
  #isForeign = false;
  #isRunning = false;
  #asked: Promise<HostState> | undefined;
  /** Where the installed unit listens, which differs from the config until the member has restarted. */
  #listening: HostSpec;

  constructor(
    readonly ssh: Ssh,
    readonly place: HostSpec,
    readonly ordinal: number,
    private readonly hosts: HostsSpec,
    /** Whether a member that somebody else set up may be adopted. */
    private readonly adopts: boolean,
  ) {
    this.#listening = place;
  }

  get name(): string {
    return this.place.name;
  }

  /** Callers that ask at the same moment share one command. */
  state(): Promise<HostState> {
    if (this.#asked) return this.#asked;
    queueMicrotask(() => {
      this.#asked = undefined;
    });
    this.#asked = this.#inspect();
    return this.#asked;
  }

  async #inspect(): Promise<HostState> {
    const state = readState(this.hosts, sectionsOf(await this.ssh.run(inspectScript(this.hosts))));
    this.#isOverwritten = state.overwritten;
    this.#isRunning = state.running !== undefined;
    this.#isForeign = state.foreign !== undefined;
    this.#listening = { ...this.place, ...listenersIn(state.installedText) };
    return state;
  }

  /** Whether etcd's WAL is in a different directory than the config specifies. */
  async hasLogElsewhere(dataDir = this.hosts.dataDir): Promise<boolean> {
    if (dataDir === this.hosts.dataDir) return false;
    return Boolean(sectionsOf(await this.ssh.run(inspectScript({ ...this.hosts, dataDir }))).head);
  }

  /** The member that somebody else set up. Undefined if none is running, or if it may not be adopted. */
  async foreignMember(asksProgram = false): Promise<ForeignMember | undefined> {
    if (!this.adopts && !this.#isOverwritten) return undefined;
    return findForeignMember(this.ssh, this.hosts, this.place, asksProgram);
  }

  /** Keeps what the member needs from its old installation. Skipped if an installer has overwritten this program's unit. */
  async prepareAdoption(): Promise<void> {
    if (!this.#isOverwritten) await (await this.foreignMember())?.prepareAdoption();
  }

  async #overwrittenPod({ next }: HostState): Promise<LivePod> {
    const { tls, trust } = this.layout();
    const read = async (folder: string, file: string): Promise<string> =>
      sectionsOf(await this.ssh.run(readFolderScript(folder)))[file] ?? "";
    const [member, bundle, ...leaves] = await Promise.all([
      this.foreignMember(),
      read(trust, TRUST_BUNDLE_KEY),
      ...["server", "peer", "client"].map((name) => read(`${tls}/${name}`, "tls.crt")),
    ]);
    const own = { template: next!, bundle, leaves: leaves.filter((leaf) => leaf !== "") };
    return overwrittenPod(this.name, this.ordinal, member, own);
  }

  /** Opens a connection from the host itself to a port of its member. */
  async open(port: number): Promise<Duplex> {
    // Before an adoption, another program may have the metrics port.
    const unadopted = port === METRICS_PORT && this.#isForeign ? await this.foreignMember() : undefined;
    if (unadopted) return unadopted.open(port);
    try {
      return await this.ssh.forward(dialledAddress(this.#listening, port), port);
    } catch (error) {
      const foreign = await this.foreignMember();
      if (!foreign) throw error;
      return foreign.open(port);
    }
  }

  /** The member in the form of a pod; undefined if none is installed. */
  async pod(spec?: EtcdSpec): Promise<LivePod | undefined> {
    // Opening the connection for the readiness check takes a round trip, too.
    const opening = this.#isRunning && !this.ssh.memory ? [this.#dialMetrics()] : [];
    try {
      return await this.#podOf(await this.#withLogFile(await this.state()), spec, opening);
    } finally {
      void opening.pop()?.then((connection) => connection?.destroy());
    }
  }

  async #podOf(state: HostState, spec: EtcdSpec | undefined, opening: Opening[]): Promise<LivePod | undefined> {
    const { running, installed, edited, service, foreign, leaf, log, freeBytes } = state;
    if (!installed)
      return foreign === undefined ? undefined : (await this.foreignMember())?.pod(this.name, this.ordinal);
    if (state.overwritten && !running) return this.#overwrittenPod(state);
    const terminating = service.ActiveState === "deactivating";
    // The hash is that of the running process, or of the unit file that systemd is about to start. A stopped member
    // gets a hash that no template has, so that the rolling restart starts it.
    const found = (running ?? (isIdle(service) ? { [TEMPLATE_HASH]: STOPPED } : installed))[TEMPLATE_HASH] ?? STOPPED;
    const hash = edited && found === installed[TEMPLATE_HASH] ? EDITED : found;
    const current = hash === installed[TEMPLATE_HASH] && this.#currentHash(state, spec);
    const alias = current ? { [TEMPLATE_HASH]: current } : undefined;
    const check = () => this.#readiness.isReady((path, timeoutMs) => this.#page(path, timeoutMs, opening.pop()));
    const serves = () => this.ssh.memory?.recall([this.name], check) ?? check();
    const ready = running !== undefined && !terminating && (await serves());
    return {
      name: this.name,
      uid: hash,
      ordinal: this.ordinal,
      revision: alias ? alias[TEMPLATE_HASH] : hash,
      ready,
      terminating,
      annotations: { ...(running ?? installed), ...alias },
      flags: state.overwritten ? undefined : flagsIn(state.installedText),
      ...nameIn(leaf, this.name),
      ...(state.hasPrevious && { hasPrevious: true }),
      ...(state.isNewlyAdopted && { adoption: adoptionOf(state) }),
      ...(freeBytes !== undefined && { freeBytes }),
      trouble: running === undefined ? this.#trouble(service, log) : undefined,
      ...(running ? { running: true } : log.trim() && { exit: exitOf(state) }),
      ...(!running && !terminating && unitFailure(service, log, isIdle(service))),
    };
  }

  /** With `--log-outputs`, the reason for a failure may be in a file instead of the journal. */
  async #withLogFile(state: HostState): Promise<HostState> {
    const [file] = state.installed && !state.running ? filesOfUnit(state.installedText).logs : [];
    return file === undefined
      ? state
      : { ...state, log: state.log + (await this.ssh.run(logFileScript(this.hosts, file))) };
  }

  /** The hash that the installed unit file would have with the current list of hosts, if known. */
  #currentHash({ isUpToDate, next, installedText }: HostState, spec?: EtcdSpec): string | undefined {
    if (isUpToDate) return next![TEMPLATE_HASH];
    // A failed update may have left a different next unit file, which a revert replaces without a restart.
    const configured = spec && configuredHash(spec, this.name, installedText);
    return configured === next?.[TEMPLATE_HASH] ? undefined : configured;
  }

  /** Writes files and creates their directories. */
  async write(files: HostFile[]): Promise<void> {
    await this.ssh.run(writeScript(this.hosts, files));
  }

  async writeLeaf(name: string, leaf: SecretMaterial): Promise<void> {
    await this.ssh.run(writeLeafScript(this.hosts, name, leaf));
  }

  /**
   * Installs the next unit file and restarts the member. Does nothing and returns `gone` if the member's template hash
   * is no longer the expected one.
   */
  async activate(expected: string): Promise<"evicted" | "gone"> {
    const output = await this.ssh.run(activateScript(this.hosts, expected));
    return output.trim().endsWith("evicted") ? "evicted" : "gone";
  }

  /** See `HostsPort`. */
  async unitFaults(unit?: string): Promise<RuleAndFix[]> {
    const { nextText, installed } = await this.state();
    const foreign = unit !== undefined && !installed ? await this.foreignMember() : undefined;
    const trial = { unit: unit ?? nextText, isWritten: unit === undefined, adopted: foreign?.dropIn };
    return readFaults(this.hosts, await this.ssh.run(unitCheckScript(this.hosts, trial)));
  }

  /** See `HostsPort`. */
  async dependents(service = this.hosts.service): Promise<DependentUnit[]> {
    return readDependents(service, await this.ssh.run(dependentsScript(service)));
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

  /** Like `upload`, for a tool that ships with etcd. */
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
   * Returns an error if the SSH server does not forward connections, so that members cannot be queried. No member needs
   * to be running: even a refused connection shows that the server forwarded it.
   */
  async lacksForwarding(): Promise<string[]> {
    try {
      (await this.ssh.forward(metricsAddress(this.place), METRICS_PORT)).destroy();
    } catch (error) {
      if (error instanceof HostError && error.reason === "Forwarding") return [error.message];
    }
    return [];
  }

  async #page(path: string, timeoutMs: number, opening = this.#dialMetrics()): Promise<HttpAnswer | undefined> {
    const connection = await opening;
    return connection && tryGet(connection, metricsAddress(this.#listening), path, timeoutMs);
  }

  #dialMetrics(): Opening {
    return this.ssh.forward(metricsAddress(this.#listening), METRICS_PORT).catch(() => undefined);
  }

  #trouble(service: Record<string, string>, log: string): string {
    const { ActiveState = "unknown", SubState = "", Result = "", ExecMainStatus = "" } = service;
    const ended = Result && Result !== "success" ? `: ${Result}, exit status ${ExecMainStatus}` : "";
    return `its service ${this.hosts.service} is ${ActiveState} (${SubState})${ended}${exitLine(log)}`;
  }

  layout() {
    return layoutOf(this.hosts);
  }
}
