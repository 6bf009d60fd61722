import { assertReadable, CodedError, type HostsSpec } from "../../../config";
import {
  annotationsIn,
  environmentOf,
  type HostLayout,
  isSameUnit,
  layoutOf,
  placeIn,
  TEMPLATE_HASH,
  TRUST_BUNDLE_KEY,
  type UnitPlace,
} from "../../../manifests";
import type { Schedule } from "../../ports";
import { stampOf } from "./copied-binary";

/** State that updates store on the hosts. Any machine may be lost, so each has a copy, and the newest copy wins. */
export interface Notes {
  serial: number;
  ledger?: string | undefined;
  /** The record of the clients' certificates. */
  issued?: string | undefined;
  annotations?: Record<string, string> | undefined;
}

export interface HostState {
  /** Annotations of the template from which the running process was started; absent if none runs. */
  running?: Record<string, string>;
  /** Annotations of the installed unit file; absent if none is installed. */
  installed?: Record<string, string>;
  /** Annotations of the next unit file, which may not be installed yet. */
  next?: Record<string, string>;
  /**
   * Whether somebody has edited the installed unit file (it has the next unit file's hash, but different content), or
   * made the member run a program other than the copied etcd.
   */
  edited: boolean;
  installedText: string;
  /** The next unit file. */
  nextText: string;
  /** Whether the installed unit file matches the next one, apart from the hash, which changes with the list of hosts. */
  isUpToDate: boolean;
  /** Whether the copied etcd, which the next unit file starts, is missing or was replaced. */
  lacksBinary: boolean;
  /** Annotations of the workload. */
  record?: Record<string, string>;
  /** Certificates and CAs that etcd reads, and the trust bundle for clients on the same host. */
  needed: string[];
  /** The files in the certificate directory. */
  files: string[];
  /** The first few entries in the data directory. */
  data: string[];
  /** The first few files in the certificate directory, if this program has never written to the host. */
  foreignFiles: string[];
  /** A unit file with the same name that this program did not write. A package may have installed it. */
  foreign?: string;
  /** Whether somebody has replaced this program's unit file. The member then counts as installed and edited. */
  overwritten: boolean;
  /** The paths of the certificates that the host had before its adoption. */
  formerFiles: string[];
  /** Whether the config directory contains files, and only its owner may enter it. */
  hasPrivateFolder: boolean;
  /** The server certificate, as PEM. */
  leaf: string;
  /** Properties of the service, as `systemctl show` prints them. */
  service: Record<string, string>;
  /** The tail of the member's log, if its service has failed and is not running again yet. */
  log: string;
  /** The first bytes of an etcd WAL file; absent if there is none. */
  logHead?: Buffer;
  /** The free space for the data directory, in bytes; absent if that does not exist. */
  freeBytes?: number;
  /** The content of bootstrap.env. */
  bootstrap: string;
  /** The marker for kept data; empty if there is none. */
  kept: string;
  hasLease: boolean;
  /** Whether the host has kept the unit that the member had before. */
  hasPrevious: boolean;
  /** Whether that unit is an installer's. */
  isNewlyAdopted: boolean;
  /** See `HostFacts`. */
  mounts: string[];
  place: UnitPlace;
  /** This host's copy. */
  notes: Notes | undefined;
  copies: string[];
  schedule: Schedule;
}

/** Interprets the output of `inspectScript`. */
export function readState(hosts: HostsSpec, sections: Record<string, string>): HostState {
  const { service = "", process = "", unit = "", next = "", record = "" } = sections;
  const { files = "", data = "", foreignFiles = "", leaf = "", log = "" } = sections;
  const properties = Object.fromEntries(service.matchAll(/^(\w+)=(.*)$/gm).map((match) => match.slice(1)));
  const running = annotationsIn(process.split("\n"));
  const written = annotationsIn(environmentOf(unit));
  const wanted = annotationsIn(environmentOf(next));
  const overwritten = unit !== "" && !(TEMPLATE_HASH in written) && next !== "" && Boolean(sections.marks);
  const installed = overwritten ? wanted : written;
  const own = overwritten || !(TEMPLATE_HASH in written) ? next : unit;
  const isNext = TEMPLATE_HASH in installed && installed[TEMPLATE_HASH] === wanted[TEMPLATE_HASH];
  const runsOther = TEMPLATE_HASH in running && isOtherProgram(hosts, sections.program, next);
  return {
    running: TEMPLATE_HASH in running ? running : undefined,
    installed: TEMPLATE_HASH in installed ? installed : undefined,
    next: next ? wanted : undefined,
    edited: isNext && (unit !== next || runsOther),
    installedText: unit,
    nextText: next,
    isUpToDate: isSameUnit(unit, next) && !runsOther,
    lacksBinary: isOtherProgram(hosts, sections.binary || "none", next),
    record: record ? JSON.parse(record) : undefined,
    needed: filesIn(overwritten ? next : unit, layoutOf(hosts)),
    files: linesOf(files),
    data: linesOf(data),
    foreignFiles: linesOf(foreignFiles),
    foreign: TEMPLATE_HASH in installed ? undefined : foreignUnit(layoutOf(hosts).unit, unit, properties),
    overwritten,
    formerFiles: linesOf(sections.former ?? ""),
    hasPrevious: Boolean(sections.previous || sections.unadopted) && TEMPLATE_HASH in written,
    isNewlyAdopted: Boolean(sections.unadopted) && TEMPLATE_HASH in written,
    mounts: linesOf(sections.mounts ?? ""),
    hasPrivateFolder: Boolean(sections.private),
    leaf,
    service: properties,
    log,
    ...dataIn(sections),
    notes: notesIn(sections.notes ?? "", layoutOf(hosts).notes),
    ...spaceIn(sections),
    schedule: scheduleIn(sections),
    place: placeIn(own),
  };
}

/** Whether a program's modification time shows that it is not the copied etcd that the next unit file starts. */
function isOtherProgram({ binary }: HostsSpec, modified = "", next: string): boolean {
  const stamp = next.includes(`\nExecStart=${binary} `) ? stampOf(binary) : undefined;
  return stamp !== undefined && !["", stamp].includes(modified.trim());
}

function filesIn(unit: string, { trust }: HostLayout): string[] {
  const own = [...unit.matchAll(/^ *--(?:peer-)?(?:cert|key|trusted-ca)-file=(\S+)/gm)].map(([, path]) => path!);
  return own.length > 0 ? [...new Set([...own, `${trust}/${TRUST_BUNDLE_KEY}`])] : [];
}

/** The unit file that systemd uses, or would use, for a service that this program did not install. */
function foreignUnit(unit: string, written: string, { LoadState, FragmentPath }: Record<string, string>) {
  if (FragmentPath) return FragmentPath;
  // systemd has no file for some services, such as masked ones.
  return written !== "" || !["", "not-found"].includes(LoadState ?? "") ? unit : undefined;
}

/** A copy that cannot be read is replaced by the next write, unless a later release wrote it. */
function notesIn(text: string, path: string): Notes | undefined {
  try {
    const { format, ...notes } = JSON.parse(text) as Notes & { format?: unknown };
    assertReadable(format, `${path} on the hosts`);
    return Number.isFinite(notes.serial) ? notes : undefined;
  } catch (error) {
    if (error instanceof CodedError) throw error;
    return undefined;
  }
}

function dataIn({
  head,
  bootstrap = "",
  kept = "",
  lease,
  copies = "",
}: Record<string, string>): Pick<HostState, "logHead" | "bootstrap" | "kept" | "hasLease" | "copies"> {
  const logHead = head ? Buffer.from(head.replace(/\s/g, ""), "hex") : undefined;
  return { logHead, bootstrap, kept: kept.trim(), hasLease: Boolean(lease), copies: linesOf(copies) };
}

function spaceIn({ free = "" }: Record<string, string>): Pick<HostState, "freeBytes"> {
  const [, blocks, size] = /^(\d+) (\d+)$/m.exec(free) ?? [];
  return blocks === undefined ? {} : { freeBytes: Number(blocks) * Number(size) };
}

function scheduleIn({ schedule: files = "", timer = "", failure }: Record<string, string>): Schedule {
  return { files, isActive: timer.includes("ActiveState=active"), failure: failure?.trim() };
}

export function linesOf(text: string): string[] {
  return text.split("\n").filter((line) => line !== "");
}
