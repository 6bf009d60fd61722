import type { LedgerStore } from "../../ports";
import type { Host } from "./host";
import type { LeaseFile } from "./lease-file";

/** State that updates store on the hosts. Any machine may be lost, so each has a copy, and the newest copy wins. */
export interface Notes {
  serial: number;
  ledger?: string | undefined;
  /** The record of the clients' certificates. */
  issued?: string | undefined;
  annotations?: Record<string, string> | undefined;
}

/** Older releases stored the ledger in this annotation of the Lease. */
const IN_LEASE = "pulumi-etcd/ledger";

/** A copy that cannot be read is replaced by the next write. */
export function newestNotes(texts: string[]): Notes | undefined {
  const all = texts.flatMap((text) => {
    try {
      const notes = JSON.parse(text) as Notes;
      return Number.isFinite(notes.serial) ? [notes] : [];
    } catch {
      return [];
    }
  });
  return all.sort((a, b) => b.serial - a.serial)[0];
}

export class NotesFiles implements LedgerStore {
  constructor(
    private readonly hosts: Host[],
    private readonly lease: LeaseFile,
  ) {}

  async read(): Promise<{ text: string | undefined; place: string }> {
    const text = (await this.newest())?.ledger ?? (await this.lease.read())?.metadata.annotations?.[IN_LEASE];
    return { text, place: `${this.hosts[0]!.layout().notes} on the hosts` };
  }

  write(_cluster: unknown, ledger: string, inUse = ""): Promise<void> {
    return this.change({ ledger }, inUse);
  }

  async change(part: Omit<Notes, "serial">, inUse?: string): Promise<void> {
    const old = await this.newest();
    // Based on the clock, so that an old disk that comes back cannot override a cluster that was restored in the
    // meantime.
    const serial = Math.max((old?.serial ?? 0) + 1, Date.now());
    const { notes, inUse: path } = this.hosts[0]!.layout();
    const own = { mode: "0644", owner: "root:root" };
    const files = [
      ...(inUse === undefined ? [] : [{ path, ...own, content: inUse }]),
      { path: notes, ...own, content: JSON.stringify({ ...old, ...part, serial }) },
    ];
    await Promise.all(this.hosts.map((host) => host.write(files)));
  }

  async newest(): Promise<Notes | undefined> {
    return newestNotes(await Promise.all(this.hosts.map(async (host) => (await host.state()).notes)));
  }
}
