import type { HostsSpec } from "../../../config";
import {
  type KubeObject,
  memberBundleKey,
  normalizeTrust,
  TRUST_BUNDLE_KEY,
  trustFiles,
  trustRevision,
} from "../../../manifests";
import type { HostsCertificates, LeafSecret, Named, SecretMaterial } from "../../ports";
import type { Host } from "./host";
import { pruneScript, readFolderScript, removeScript, sectionsOf } from "./scripts";

/** Stores each certificate, and the trust bundle, in a directory on every host. */
export class CertificateFiles implements HostsCertificates {
  readonly #hosts: Host[];
  readonly #spec: HostsSpec;

  constructor(hosts: Host[], spec: HostsSpec) {
    this.#hosts = hosts;
    this.#spec = spec;
  }

  /** From the first host that has a current one. */
  async leaf(_cluster: Named, name: string): Promise<SecretMaterial | undefined> {
    const all = await this.#each((host) => this.#readLeaf(host, name));
    return (await this.#current(all, (leaf) => leaf?.certificate)).find((leaf) => leaf !== undefined);
  }

  /** If the hosts disagree, leaves out those without data: a new machine has the files of its old install script. */
  async #current<T>(byHost: T[], contentOf: (each: T) => string | undefined): Promise<T[]> {
    if (new Set(byHost.flatMap((each) => contentOf(each) ?? [])).size < 2) return byHost;
    const states = await this.#each((host) => host.state());
    const ofMembers = byHost.filter((_, index) => states[index]!.logHead);
    return ofMembers.some(contentOf) ? ofMembers : byHost;
  }

  async leafOnAll(name: string, except: string[] = []): Promise<SecretMaterial | undefined> {
    const hosts = this.#hosts.filter((host) => !except.includes(host.name));
    const [first, ...others] = await Promise.all(hosts.map((host) => this.#readLeaf(host, name)));
    const isSame = (leaf: SecretMaterial | undefined) =>
      leaf?.certificate === first?.certificate && leaf?.key === first?.key;
    return others.every(isSame) ? first : undefined;
  }

  async #readLeaf(host: Host, name: string): Promise<SecretMaterial | undefined> {
    const files = sectionsOf(await host.ssh.run(readFolderScript(`${host.layout().tls}/${name}`)));
    const { "tls.crt": certificate, "tls.key": key } = files;
    return certificate && key ? { certificate, key } : (await host.foreignMember())?.leaf(name);
  }

  writeLeaf(_cluster: Named, leaf: LeafSecret): Promise<void> {
    return this.writeLeafOn(
      this.#hosts.map(({ name }) => name),
      leaf,
    );
  }

  async writeLeafOn(names: string[], { secretName, material }: LeafSecret): Promise<void> {
    await this.#each(async (host) => names.includes(host.name) && host.writeLeaf(secretName, material));
  }

  async removeLeaf(name: string): Promise<void> {
    await this.#each((host) => host.ssh.run(removeScript([`${host.layout().tls}/${name}`])));
  }

  /** If the hosts' bundles differ after an interrupted write, returns their union. The next update then rewrites them. */
  async bundle(): Promise<Record<string, string> | undefined> {
    const read = await this.#each(async (host) =>
      sectionsOf(await host.ssh.run(readFolderScript(host.layout().trust))),
    );
    const all = await this.#current(read, (files) => files[TRUST_BUNDLE_KEY]);
    const bundles = new Set(all.flatMap((files) => files[TRUST_BUNDLE_KEY] ?? []));
    const foreign = await this.#foreignBundle();
    if (bundles.size === 0) return foreign;
    return { ...foreign, ...Object.assign({}, ...all), [TRUST_BUNDLE_KEY]: normalizeTrust([...bundles].join("\n")) };
  }

  /** The CAs that members trust until they are adopted, as a trust bundle. */
  async #foreignBundle(): Promise<Record<string, string> | undefined> {
    const members = await this.#each((host) => host.foreignMember());
    const pems = (await Promise.all(members.map((member) => member?.cas() ?? ""))).filter((pem) => pem !== "");
    if (pems.length === 0) return undefined;
    const revisions = pems.map((pem) => [memberBundleKey(trustRevision(pem)), normalizeTrust(pem)]);
    return { ...Object.fromEntries(revisions), [TRUST_BUNDLE_KEY]: normalizeTrust(pems.join("\n")) };
  }

  async writeBundle(_cluster: Named, bundle: KubeObject): Promise<void> {
    const data = bundle.data as Record<string, string>;
    await this.#each(async (host) => {
      await host.write(trustFiles(this.#spec, data));
      await host.ssh.run(pruneScript(host.layout().trust, Object.keys(data)));
    });
  }

  async removeBundle(): Promise<void> {
    await this.#each((host) => host.ssh.run(removeScript([host.layout().trust])));
  }

  #each<T>(body: (host: Host) => Promise<T>): Promise<T[]> {
    return Promise.all(this.#hosts.map(body));
  }
}
