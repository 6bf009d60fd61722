import type { HostsSpec } from "../../../config";
import type { ListFiles } from "../../../manifests";
import type { RevocationStore } from "../../ports";
import type { Host } from "./host";
import type { NotesFiles } from "./notes";
import { readRevocationsScript, writeRevocationsScript } from "./revocation-scripts";
import { sectionsOf } from "./scripts";

/** Keeps the record with the other notes, and the list in a directory on every host. */
export class RevocationFiles implements RevocationStore {
  constructor(
    private readonly hosts: Host[],
    private readonly spec: HostsSpec,
    private readonly notes: NotesFiles,
  ) {}

  async read(): Promise<{ text: string | undefined; place: string }> {
    return { text: (await this.notes.newest())?.issued, place: `${this.hosts[0]!.layout().notes} on the hosts` };
  }

  write(_cluster: unknown, issued: string): Promise<void> {
    return this.notes.change({ issued });
  }

  lists(): Promise<ListFiles[]> {
    const read = async ({ ssh }: Host): Promise<ListFiles> => {
      const { json = "", crl = "" } = sectionsOf(await ssh.run(readRevocationsScript(this.spec)));
      return { json, crl: crl.replaceAll("\n", "") };
    };
    return Promise.all(this.hosts.map(read));
  }

  async writeList(_cluster: unknown, files: ListFiles): Promise<void> {
    await Promise.all(this.hosts.map(({ ssh }) => ssh.run(writeRevocationsScript(this.spec, files))));
  }
}
