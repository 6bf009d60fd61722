import { FORMAT } from "../../../config";
import { rootFile } from "../../../manifests";
import type { LedgerStore } from "../../ports";
import { ledgerInLease } from "../../upgrade";
import type { Host } from "./host";
import type { HostState, Notes } from "./host-state";
import type { LeaseFile } from "./lease-file";

export function newestNotes(states: HostState[]): Notes | undefined {
  return states.flatMap(({ notes }) => notes ?? []).sort((a, b) => b.serial - a.serial)[0];
}

export class NotesFiles implements LedgerStore {
  constructor(
    private readonly hosts: Host[],
    private readonly lease: LeaseFile,
  ) {}

  async read(): Promise<{ text: string | undefined; place: string }> {
    const text = (await this.newest())?.ledger ?? ledgerInLease(await this.lease.read());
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
    const files = [
      ...(inUse === undefined ? [] : [rootFile(path, inUse)]),
      rootFile(notes, JSON.stringify({ ...old, ...part, serial, format: FORMAT })),
    ];
    await Promise.all(this.hosts.map((host) => host.write(files)));
  }

  async newest(): Promise<Notes | undefined> {
    return newestNotes(await Promise.all(this.hosts.map((host) => host.state())));
  }
}
