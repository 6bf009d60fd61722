import { createHash } from "node:crypto";
import type { EtcdSpec, HostsAccess, HostsSpec } from "../../../config";
import {
  dropInOf,
  FOREIGN_TEMPLATE,
  type HostSet,
  type KubeObject,
  memberBundleKey,
  metricsAddress,
  rootFile,
  TEMPLATE_HASH,
  TRIAL_PORT_OFFSET,
  TRUST_REVISION,
  trustFiles,
} from "../../../manifests";
import {
  Failure,
  type HostsPorts,
  type LivePod,
  type LiveWorkload,
  type MembersPort,
  type Named,
  type PlatformPorts,
} from "../../ports";
import type { Eviction, UnitRestarting } from "../../ports/stopping";
import type { Memory } from "../memory";
import { CertificateFiles } from "./certificate-files";
import { Host } from "./host";
import { jointFailure } from "./host-error";
import { Installation } from "./installation";
import { LeaseFile } from "./lease-file";
import { NotesFiles, newestNotes } from "./notes";
import { PreviousHosts, previousPodName } from "./previous-hosts";
import { RevocationFiles } from "./revocation-files";
import { lacksScript } from "./scripts";
import { HostSnapshots, trialPodOn } from "./snapshots";
import { Ssh } from "./ssh";
import { type Place, SshTransport } from "./transport";

/**
 * The members on hosts. Each is a systemd service. Its template is the next unit file, which is written to every host
 * alongside the installed one; a restart installs that file.
 *
 * Without a `Memory`, nothing is cached between calls.
 */
export class HostsAdapter implements MembersPort, UnitRestarting {
  /** This adapter and the other ports for the same hosts. */
  readonly ports: Pick<HostsPorts, keyof PlatformPorts | "hosts" | "snapshots">;
  readonly #hosts: Host[];
  readonly #previous: Host[];
  readonly #spec: HostsSpec;
  readonly #cluster: Named;
  readonly #upload: HostsAccess["upload"];
  readonly #adopts: boolean;
  readonly #memory: Memory | undefined;
  /** How far the hosts' clocks are ahead of this machine's, in milliseconds; undefined before the first `ping`. */
  #aheadMs: number | undefined;

  constructor(spec: Pick<EtcdSpec, "name" | "namespace" | "hosts">, access: HostsAccess, memory?: Memory) {
    this.#spec = spec.hosts!;
    this.#cluster = { name: spec.name, namespace: spec.namespace };
    this.#upload = access.upload;
    this.#memory = memory;
    this.#adopts = access.adopt === true;
    this.#hosts = this.#spec.members.flatMap((place, ordinal) => {
      const ssh = access.hosts.find(({ name }) => name === place.name);
      if (!ssh) throw new Error(`${place.name}: there are no SSH settings for this host`);
      return ssh.gone ? [] : [new Host(new Ssh(ssh, memory), place, ordinal, this.#spec, this.#adopts)];
    });
    this.#previous = (access.former ?? []).map((ssh) => {
      // Its responses must not be cached as those of the member's new machine.
      const own = new Ssh({ ...ssh, name: previousPodName(ssh.place) });
      return new Host(own, ssh.place, this.#hosts.length, this.#spec, false);
    });
    const lock = new LeaseFile(this.#hosts[0]!);
    const notes = new NotesFiles(this.#hosts, lock);
    this.ports = {
      members: this,
      certificates: new CertificateFiles(this.#hosts, this.#spec),
      lock,
      ledger: notes,
      revocations: new RevocationFiles(this.#hosts, this.#spec, notes),
      hosts: new Installation(this.#hosts, this.#spec, access, notes, new PreviousHosts(this.#previous, this.#spec)),
      snapshots: new HostSnapshots(this.#hosts, this.#spec, access.upload),
    };
  }

  /** Opens connections to the members' ports. */
  transport(): SshTransport {
    const trialOn = ({ ssh, place }: Host): Place => ({
      ssh,
      open: (port) => ssh.forward(metricsAddress(place), port + TRIAL_PORT_OFFSET),
    });
    return new SshTransport(
      new Map<string, Place>([
        ...this.#hosts.map((host) => [host.name, host] as const),
        ...this.#hosts.map((host) => [trialPodOn(host.name), trialOn(host)] as const),
        ...this.#previous.map((host) => [previousPodName(host.place), host] as const),
      ]),
    );
  }

  async close(): Promise<void> {
    await Promise.all([...this.#hosts, ...this.#previous].map(({ ssh }) => ssh.close()));
  }

  /** The hosts' current time, in milliseconds since 1970; undefined before the first `ping`. */
  get serverTime(): number | undefined {
    return this.#aheadMs === undefined ? undefined : Date.now() + this.#aheadMs;
  }

  /** Throws an error that lists every missing prerequisite on every host. */
  async ping(): Promise<number | undefined> {
    await (this.#memory?.recall([], () => this.#inspect()) ?? this.#inspect());
    return this.serverTime;
  }

  async #inspect(): Promise<void> {
    const script = lacksScript(this.#spec, this.#upload !== undefined, this.#adopts);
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
    if (lines.length > 0) throw jointFailure(found, lines);
    // Use the median, so that one host with a wrong clock has no effect.
    this.#aheadMs = aheads.sort((a, b) => a - b)[aheads.length >> 1];
  }

  async workload(spec: Pick<EtcdSpec, "tls">): Promise<LiveWorkload | undefined> {
    const states = await this.#each((host) => host.state());
    const written = states.filter(({ next }) => next !== undefined);
    if (written.length < states.length) {
      const foreign = (await this.#each((host) => host.foreignMember())).find((member) => member !== undefined);
      if (foreign) return this.#set(FOREIGN_TEMPLATE, await foreign.template(spec));
      // The first update writes the unit file to every host before it installs any.
      if (states.every(({ installed, next, logHead }) => !installed && !(next && logHead))) return undefined;
    }
    // Prefer hosts with data, because a host without data may have run an old install script.
    const best = [...written.filter(({ logHead }) => logHead), ...written];
    const template = best[0]?.next ?? states.find(({ installed }) => installed)?.installed;
    const hashes = new Set(states.map(({ next }) => next?.[TEMPLATE_HASH]));
    const { [TEMPLATE_HASH]: hash = "none", ...others } = template ?? {};
    const record = best.find((state) => state.record !== undefined)?.record;
    const set = this.#set(hashes.size === 1 ? hash : `mixed-${[...hashes].join("-")}`, {
      annotations: { ...record, ...newestNotes(states)?.annotations },
      // If the hosts have different templates, omit the hash, so that the rolling restart writes the template again.
      templateAnnotations: hashes.size === 1 ? { ...others, [TEMPLATE_HASH]: hash } : others,
    });
    return states.some(({ installed }) => installed) ? set : { ...set, replicas: 0 };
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

  async pods(spec: EtcdSpec): Promise<LivePod[]> {
    return (await this.#each((host) => host.pod(spec))).filter((pod) => pod !== undefined);
  }

  /** Writes the next unit file, and the binary and trust bundle that it refers to. */
  async setTemplate(workload: KubeObject): Promise<void> {
    const { metadata, spec } = workload as HostSet;
    const revision = spec.template.metadata.annotations[TRUST_REVISION];
    const bundle = revision === undefined ? [] : trustFiles(this.#spec, await this.#bundleOf(revision));
    await this.#each(async (host) => {
      if (this.#upload) await host.upload(this.#upload);
      const { record, nextUnit, nextDropIn } = host.layout();
      const unit = spec.template.units[host.name] ?? "";
      const files = [
        ...bundle,
        rootFile(record, JSON.stringify(metadata.annotations ?? {})),
        rootFile(nextDropIn, dropInOf(this.#spec, unit)),
        rootFile(nextUnit, unit),
      ];
      await host.write(files);
      await host.prepareAdoption();
    });
  }

  async #bundleOf(revision: string): Promise<Record<string, string>> {
    const key = memberBundleKey(revision);
    const pem = (await this.ports.certificates.bundle(this.#cluster))?.[key];
    if (pem === undefined) throw new Failure("not-found", `no host has revision ${revision} of the trust bundle`);
    return { [key]: pem };
  }

  async restart(_cluster: Named, { name, uid }: Pick<LivePod, "name" | "uid">): Promise<Eviction> {
    const host = this.#hosts.find((each) => each.name === name);
    if (!host) throw new Error(`${name}: no such host`);
    return host.activate(uid);
  }

  #each<T>(body: (host: Host) => Promise<T>): Promise<T[]> {
    return Promise.all(this.#hosts.map(body));
  }
}
