import { hash } from "node:crypto";
import { type KubeObject, rootFile } from "../../../manifests";
import type { HostsLock } from "../../ports";
import type { Host } from "./host";
import { HostError } from "./host-error";
import { exchangeScript, removeScript } from "./scripts";

/**
 * The Lease as a file on the first host. The file's digest takes the place of Kubernetes' `resourceVersion`: a write
 * fails if another update has changed the file since it was read.
 */
export class LeaseFile implements HostsLock {
  constructor(private readonly host: Host) {}

  async read(): Promise<KubeObject | undefined> {
    const content = await this.host.ssh.run(`cat ${this.#path} 2>/dev/null || true\n`);
    if (content.trim() === "") return undefined;
    const object = JSON.parse(content) as KubeObject;
    const metadata = { ...object.metadata, resourceVersion: hash("sha256", content) };
    return { ...object, metadata };
  }

  create(object: KubeObject): Promise<KubeObject> {
    return this.#write(object, "none");
  }

  replace(object: KubeObject): Promise<KubeObject> {
    return this.#write(object, object.metadata.resourceVersion ?? "");
  }

  async remove(): Promise<void> {
    await this.host.ssh.run(removeScript([this.#path]));
  }

  get #path(): string {
    return `${this.host.layout().state}/lease.json`;
  }

  async #write(object: KubeObject, expected: string): Promise<KubeObject> {
    const { resourceVersion: _, ...metadata } = object.metadata;
    const content = `${JSON.stringify({ ...object, metadata })}\n`;
    const file = rootFile(this.#path, content);
    const output = await this.host.ssh.run(exchangeScript(this.host.layout().state, file, expected));
    if (output.trim().endsWith("written"))
      return { ...object, metadata: { ...metadata, resourceVersion: hash("sha256", content) } };
    throw new HostError("Conflict", this.host.name, "another update has taken the Lease of this cluster");
  }
}
