import { createHash } from "node:crypto";
import { bootstrapName, type EtcdSpec, type HostsAccess, type HostsSpec, trustBundleName } from "../../../config";
import {
  bootstrapIn,
  FOREIGN_TEMPLATE,
  type HostFile,
  type HostSet,
  type KubeObject,
  leafFiles,
  memberBundleKey,
  normalizeTrust,
  TEMPLATE_HASH,
  TRUST_BUNDLE_KEY,
  TRUST_REVISION,
  trustFiles,
  trustRevision,
} from "../../../manifests";
import type { KubePort, LivePod, LiveWorkload, Right, SecretMaterial } from "../../ports";
import type { Memory } from "../memory";
import type { ForeignMember } from "./adoption";
import { Host } from "./host";
import { Installation } from "./installation";
import { LeaseFile } from "./lease-file";
import { lacksScript, pruneScript, readFolderScript, removeScript, sectionsOf } from "./scripts";
import { Ssh } from "./ssh";
import { SshTransport } from "./transport";

/**
 * Hosts without Kubernetes, behind the engine's port for Kubernetes.
 *
 * - A "pod" is the systemd service of a host.
 * - The "workload" is the next service file, which is written to every host next to the installed one.
 * - An "eviction" installs the next service file and restarts the service.
 * - Secrets and ConfigMaps are files on every host. The Lease is a file on the first host.
 *
 * Without a memory, nothing is cached between two calls.
 */
export class HostsAdapter implements KubePort {
  /** What Kubernetes does by itself, and an update must do on hosts. */
  readonly installation: Installation;
  readonly #hosts: Host[];
  readonly #spec: HostsSpec;
  readonly #cluster: Pick<EtcdSpec, "name" | "namespace">;
  readonly #upload: HostsAccess["upload"];
  readonly #lease: LeaseFile;
  readonly #memory: Memory | undefined;
  /** How far the hosts' clocks are ahead of this machine's, in milliseconds; undefined before the first `ping`. */
  #aheadMs: number | undefined;

  constructor(spec: Pick<EtcdSpec, "name" | "namespace" | "hosts">, access: HostsAccess, memory?: Memory) {
    this.#spec = spec.hosts!;
    this.#cluster = { name: spec.name, namespace: spec.namespace };
    this.#upload = access.upload;
    this.#memory = memory;
    const adopts = access.adopt === true;
    this.#hosts = this.#spec.members.flatMap((place, ordinal) => {
      const ssh = access.hosts.find(({ name }) => name === place.name);
      if (!ssh) throw new Error(`${place.name}: there are no SSH settings for this host`);
      return ssh.gone ? [] : [new Host(new Ssh(ssh, memory), place, ordinal, this.#spec, adopts)];
    });
    this.installation = new Installation(this.#hosts, this.#spec, access);
    this.#lease = new LeaseFile(this.#hosts[0]!);
  }

  /** Opens connections to the members' ports. */
  transport(): SshTransport {
    return new SshTransport(new Map(this.#hosts.map((host) => [host.name, host])));
  }

  async close(): Promise<void> {
    await this.#each(({ ssh }) => ssh.close());
  }

  /** The hosts' present time, in milliseconds since 1970; undefined before the first `ping`. */
  get serverTime(): number | undefined {
    return this.#aheadMs === undefined ? undefined : Date.now() + this.#aheadMs;
  }

  /** Throws an error with all missing prerequisites of all hosts. */
  async ping(): Promise<number | undefined> {
    await (this.#memory?.recall([], () => this.#inspect()) ?? this.#inspect());
    return this.serverTime;
  }

  async #inspect(): Promise<void> {
    const script = lacksScript(this.#spec, this.#upload !== undefined);
    const aheads: number[] = [];
    const found = await Promise.allSettled(
      this.#hosts.map(async (host) => {
        const [time, ...lacks] = (await host.ssh.run(script)).trim().split("\n");
        aheads.push(Number(time) * 1000 - Date.now());
        return [...lacks.map((lack) => `${host.name}: ${lack}`), ...(await host.lacksForwarding())];
      }),
    );
    const lines = found.flatMap((result) =>
      result.status === "rejected" ? [(result.reason as Error).message] : result.value,
    );
    if (lines.length > 0) throw new Error(lines.join("\n"));
    // One host with a wrong clock does not count.
    this.#aheadMs = aheads.sort((a, b) => a - b)[aheads.length >> 1];
  }

  /** The SSH user is root, or becomes root: no right can be missing. */
  async missingRights(_rights: Right[]): Promise<Right[]> {
    return [];
  }

  async serves(): Promise<boolean> {
    return false;
  }

  async workload(spec: Pick<EtcdSpec, "tls">): Promise<LiveWorkload | undefined> {
    const states = await this.#each((host) => host.state());
    const written = states.filter(({ next }) => next !== undefined);
    if (written.length < states.length) {
      const foreign = (await this.#foreignMembers())[0];
      if (foreign) return this.#set(FOREIGN_TEMPLATE, await foreign.template(spec));
      // The first update writes the service file to every host before it installs any.
      if (states.every(({ installed }) => installed === undefined)) return undefined;
    }
    // A host without data may have run an old install script.
    const best = [...written.filter(({ logHead }) => logHead), ...written];
    const template = best[0]?.next ?? states.find(({ installed }) => installed)?.installed;
    const hashes = new Set(states.map(({ next }) => next?.[TEMPLATE_HASH]));
    const { [TEMPLATE_HASH]: hash = "none", ...others } = template ?? {};
    return this.#set(hashes.size === 1 ? hash : `mixed-${[...hashes].join("-")}`, {
      annotations: best.find(({ record }) => record !== undefined)?.record ?? {},
      // If the hosts have different templates, leave the hash out: the walk then writes the template again.
      templateAnnotations: hashes.size === 1 ? { ...others, [TEMPLATE_HASH]: hash } : others,
    });
  }

  #set(revision: string, annotations: Pick<LiveWorkload, "annotations" | "templateAnnotations">): LiveWorkload {
    const generation = Number.parseInt(createHash("sha256").update(revision).digest("hex").slice(0, 12), 16);
    return {
      kind: "HostSet",
      uid: this.#cluster.name,
      generation,
      observedGeneration: generation,
      replicas: this.#hosts.length,
      updateRevision: revision,
      ...annotations,
      object: { apiVersion: "pulumi-etcd/v1", kind: "HostSet", metadata: { ...this.#cluster }, spec: {} },
    };
  }

  /** The members that somebody else has set up, and that may be taken over. */
  async #foreignMembers(): Promise<ForeignMember[]> {
    return (await this.#each((host) => host.foreignMember())).filter((member) => member !== undefined);
  }

  async pods(): Promise<LivePod[]> {
    return (await this.#each((host) => host.pod())).filter((pod) => pod !== undefined);
  }

  async apply(object: KubeObject): Promise<KubeObject> {
    if (object.kind === "HostSet") await this.#writeTemplate(object as HostSet);
    else if (object.kind === "ConfigMap" && object.metadata.name !== bootstrapName(this.#cluster))
      await this.#writeBundle(object.data as Record<string, string>);
    else if (object.kind === "Secret") await this.#writeLeaf(object);
    else throw unsupported(object.kind);
    return object;
  }

  /** Writes the next service file, and the binary and the trust bundle that the service file refers to. */
  async #writeTemplate({ metadata, spec }: HostSet): Promise<void> {
    const revision = spec.template.metadata.annotations[TRUST_REVISION];
    const bundle = revision === undefined ? [] : trustFiles(this.#spec, await this.#bundleOf(revision));
    const own = { mode: "0644", owner: "root:root" };
    await this.#each(async (host) => {
      if (this.#upload) await host.upload(this.#upload);
      const { record, nextUnit } = host.layout();
      const files = [
        ...bundle,
        { path: record, ...own, content: JSON.stringify(metadata.annotations ?? {}) },
        { path: nextUnit, ...own, content: spec.template.units[host.name] ?? "" },
      ];
      await host.write(files);
      await (await host.foreignMember())?.copyLeaves(this.#spec);
    });
  }

  async #bundleOf(revision: string): Promise<Record<string, string>> {
    const key = memberBundleKey(revision);
    const pem = (await this.configMapData(this.#cluster.namespace, trustBundleName(this.#cluster)))?.[key];
    if (pem === undefined) throw new Error(`no host has revision ${revision} of the trust bundle`);
    return { [key]: pem };
  }

  async #writeBundle(data: Record<string, string>): Promise<void> {
    const folder = this.#hosts[0]!.layout().trust;
    await this.#each(async (host) => {
      await host.write(trustFiles(this.#spec, data));
      await host.ssh.run(pruneScript(folder, Object.keys(data)));
    });
  }

  async #writeLeaf({ metadata: { name }, data }: KubeObject): Promise<void> {
    const { "tls.crt": certificate = "", "tls.key": key = "" } = data as Record<string, string>;
    const leaf = { certificate: decoded(certificate), key: decoded(key) };
    const files: HostFile[] = leafFiles(this.#spec, name, leaf);
    await this.#each((host) => host.write(files, [name]));
  }

  async get(
    _apiVersion: string,
    kind: string,
    _namespace: string | undefined,
    name: string,
  ): Promise<KubeObject | undefined> {
    if (kind === "Lease") return this.#lease.get();
    if (kind === "Secret") return this.#secret(name);
    if (kind === "PersistentVolumeClaim") return undefined;
    throw unsupported(kind);
  }

  /** Undefined unless all hosts have the same content. */
  async #secret(name: string): Promise<KubeObject | undefined> {
    const found = await this.#each((host) => this.#readLeaf(host, name));
    const [first] = found;
    if (!first || found.some((leaf) => leaf?.certificate !== first.certificate || leaf.key !== first.key))
      return undefined;
    const data = { "tls.crt": encoded(first.certificate), "tls.key": encoded(first.key) };
    return { apiVersion: "v1", kind: "Secret", metadata: { name }, type: "kubernetes.io/tls", data };
  }

  async #readLeaf(host: Host, name: string): Promise<SecretMaterial | undefined> {
    const files = sectionsOf(await host.ssh.run(readFolderScript(`${host.layout().tls}/${name}`)));
    const { "tls.crt": certificate, "tls.key": key } = files;
    return certificate && key ? { certificate, key } : (await host.foreignMember())?.leaf(name);
  }

  /** From the first host that has it. */
  async secretMaterial(_namespace: string, name: string): Promise<SecretMaterial | undefined> {
    return (await this.#each((host) => this.#readLeaf(host, name))).find((leaf) => leaf !== undefined);
  }

  async configMapData(_namespace: string, name: string): Promise<Record<string, string> | undefined> {
    return name === bootstrapName(this.#cluster) ? this.#bootstrap() : this.#bundle();
  }

  /** Undefined unless all hosts have the same content. */
  async #bootstrap(): Promise<Record<string, string> | undefined> {
    const { state, bootstrap } = this.#hosts[0]!.layout();
    const name = bootstrap.slice(state.length + 1);
    const all = await this.#each(async ({ ssh }) => sectionsOf(await ssh.run(readFolderScript(state)))[name]);
    const [first] = all;
    return first !== undefined && all.every((text) => text === first) ? bootstrapIn(first) : undefined;
  }

  /**
   * If the bundles of the hosts differ after an interrupted write, this is their union: the next update then rewrites
   * them.
   */
  async #bundle(): Promise<Record<string, string> | undefined> {
    const all = await this.#each(async (host) => sectionsOf(await host.ssh.run(readFolderScript(host.layout().trust))));
    const bundles = new Set(all.flatMap((files) => files[TRUST_BUNDLE_KEY] ?? []));
    const foreign = await this.#foreignBundle();
    if (bundles.size === 0) return foreign;
    return { ...foreign, ...Object.assign({}, ...all), [TRUST_BUNDLE_KEY]: normalizeTrust([...bundles].join("\n")) };
  }

  /** The CAs that members accept until they are taken over, as a trust bundle. */
  async #foreignBundle(): Promise<Record<string, string> | undefined> {
    const members = await this.#foreignMembers();
    const pems = (await Promise.all(members.map((member) => member.cas()))).filter((pem) => pem !== "");
    if (pems.length === 0) return undefined;
    const revisions = pems.map((pem) => [memberBundleKey(trustRevision(pem)), normalizeTrust(pem)]);
    return { ...Object.fromEntries(revisions), [TRUST_BUNDLE_KEY]: normalizeTrust(pems.join("\n")) };
  }

  async list(_apiVersion: string, kind: string): Promise<KubeObject[]> {
    throw unsupported(kind);
  }

  async create(object: KubeObject): Promise<KubeObject> {
    if (object.kind === "Lease") return this.#lease.create(object);
    throw unsupported(object.kind);
  }

  async replace(object: KubeObject): Promise<KubeObject> {
    if (object.kind === "Lease") return this.#lease.replace(object);
    throw unsupported(object.kind);
  }

  async replaceStatus(object: KubeObject): Promise<void> {
    throw unsupported(object.kind);
  }

  async delete(_apiVersion: string, kind: string, _namespace: string | undefined, name: string): Promise<void> {
    if (kind === "Lease") return this.#lease.delete();
    const { bootstrap, tls, trust } = this.#hosts[0]!.layout();
    const map = name === bootstrapName(this.#cluster) ? bootstrap : trust;
    const path = kind === "ConfigMap" ? map : kind === "Secret" ? `${tls}/${name}` : undefined;
    if (path === undefined) throw unsupported(kind);
    await this.#each(({ ssh }) => ssh.run(removeScript([path])));
  }

  async evict(_namespace: string, pod: string, uid: string): Promise<"evicted" | "blocked" | "gone"> {
    const host = this.#hosts.find(({ name }) => name === pod);
    if (!host) throw new Error(`${pod}: no such host`);
    return host.activate(uid);
  }

  /** The same as an eviction: hosts have no PodDisruptionBudget. */
  async deletePod(namespace: string, pod: string, uid: string): Promise<"deleted" | "gone"> {
    return (await this.evict(namespace, pod, uid)) === "gone" ? "gone" : "deleted";
  }

  /** Does nothing: on Kubernetes the annotation makes the kubelet refresh the mounted files. */
  async annotatePod(): Promise<void> {}

  async issuer(): Promise<undefined> {}

  #each<T>(body: (host: Host) => Promise<T>): Promise<T[]> {
    return Promise.all(this.#hosts.map(body));
  }
}

function unsupported(kind: string): Error {
  return new Error(`${kind} is not supported on hosts`);
}

function encoded(text: string): string {
  return Buffer.from(text).toString("base64");
}

function decoded(base64: string): string {
  return Buffer.from(base64, "base64").toString();
}
