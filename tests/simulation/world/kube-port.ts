import type { EtcdSpec } from "../../../config";
import { listed } from "../../../engine/adapters/kubernetes/listed";
import {
  type ApplyOptions,
  Failure,
  type KubePort,
  type ManagedFields,
  type MetadataPatch,
  type RbacPermission,
} from "../../../engine/ports";
import { type KubeObject, labels } from "../../../manifests";
import { caObject, caSecretOf, withRenewalTime } from "./ca-certificate";
import type { CertificateObject } from "./cert-manager";
import { assertConventions, patchedMetadata } from "./conventions";
import { frozen } from "./frozen";
import { assertFits } from "./object-size";
import { OLD } from "./old-set";
import { addOwners, garbage } from "./owners";
import { configMapsOf, livePod, podObject, secretsOf } from "./pods";
import type { World } from "./world";

/** What the engine asked of Kubernetes that matters for its promises. */
export interface KubeEvents {
  /** An eviction that takes effect. */
  evicting(pod: string): void;
  /** The workload is applied with so many replicas. */
  scaling?(replicas: number): void;
  /** A Secret or ConfigMap goes. */
  deleting(kind: string, name: string): void;
}

/** Kubernetes' API over the simulated world. */
export class SimulatedKube implements KubePort {
  #listed = "";

  constructor(
    private readonly world: World,
    private readonly events: KubeEvents,
  ) {}

  async release() {
    return this.world.release;
  }

  async ping() {
    return this.world.now();
  }

  async missingPermissions(rights: RbacPermission[]) {
    return rights.filter(({ resource, verb }) => this.world.forbidden.has(`${verb} ${resource}`));
  }

  async serves(apiVersion: string, kind: string) {
    return this.world.served.has(`${apiVersion} ${kind}`);
  }

  async workload({ name }: Pick<EtcdSpec, "name">) {
    return name === OLD ? this.world.old?.live() : this.world.founding.dated(this.world.workload?.live());
  }

  async pods({ name }: Pick<EtcdSpec, "name">) {
    if (name === OLD) return this.world.old?.pods() ?? [];
    this.#listed = this.#podStates();
    return this.world.pods.map(livePod);
  }

  async nextPodChange() {
    for (let step = 0; step < 5; step++) {
      this.world.timeline.advance(200);
      if (this.#podStates() !== this.#listed) break;
    }
    return true;
  }

  #podStates(): string {
    return this.world.pods.map(({ uid, phase, ready, process }) => [uid, phase, ready, process?.startedAt]).join();
  }

  async apply(object: KubeObject, options: ApplyOptions = {}) {
    if (!options.fieldManager && !(object.kind === "Pod" && "ownerReferences" in object.metadata))
      assertConventions(this.world, object);
    assertFits(object);
    if (options.dryRun) return object.kind === "Pod" ? this.world.room.admit(object) : frozen(object);
    const { kind } = object;
    if (kind === this.world.workload?.object.kind && object.metadata.name === this.world.spec.name)
      this.events.scaling?.(object.spec?.replicas ?? this.world.replicas);
    const application = this.world.clients.find(kind, object.metadata.name);
    if (application) application.patch(object);
    else if (options.fieldManager === "pulumi-etcd-instance") this.annotate(object);
    else if (options.fieldManager === "pulumi-etcd-trust") this.world.certManager.applyCaFile(object);
    else if (options.fieldManager === "pulumi-etcd-owners") addOwners(this.world, object);
    else if (options.fieldManager === "pulumi-etcd-replacement")
      this.world.workload!.record(options.fieldManager, object);
    else if (options.fieldManager === "pulumi-etcd-migration") this.migrate(options.fieldManager, object);
    else if (options.fieldManager === "pulumi-etcd-restore") this.recordRestore(options.fieldManager, object);
    else if (options.fieldManager === "pulumi-etcd-start-over") this.scale(object);
    else if (kind === "StatefulSet" || kind === "PetSet") this.world.applyWorkload(object);
    else if (kind === "Certificate") this.world.certManager.apply(frozen(object));
    else if (kind === "Issuer") this.world.certManager.applyIssuer(object.metadata.name, object.commonName);
    else if (kind === "ConfigMap") this.writeConfigMap(object);
    else if (kind === "Secret") this.world.certManager.applySecret(object);
    else if (options.fieldManager === "pulumi-etcd-next-volume") this.world.volumes.hold(object);
    else if (kind === "PersistentVolumeClaim" && object.spec) this.world.volumes.resize(object);
    else if (kind === "PersistentVolumeClaim") this.world.volumes.mark(object);
    else if (kind === "Job") this.world.jobs.start(this.created(object));
    else throw new Error(`the simulated world knows no ${kind}`);
    return frozen(object);
  }

  private migrate(fieldManager: string, object: KubeObject): void {
    if (object.metadata.name === OLD) this.world.old!.scale((object.spec as { replicas: number }).replicas);
    else this.world.workload!.record(fieldManager, object);
  }

  /** The record of a restore comes with the number of pods. */
  private recordRestore(fieldManager: string, object: KubeObject): void {
    this.world.workload!.record(fieldManager, object);
    this.scale(object);
  }

  private scale(object: KubeObject): void {
    const workload = this.world.workload!;
    const { replicas } = (object.spec ?? workload.object.spec) as { replicas: number };
    this.world.changeWorkload({ ...workload.own(), spec: { ...workload.own().spec, replicas } });
  }

  /** Annotations of other field managers stay. */
  private writeConfigMap(object: KubeObject): void {
    const { configMaps } = this.world;
    const earlier = configMaps.get(object.metadata.name)?.metadata.annotations;
    const metadata = earlier
      ? { ...object.metadata, annotations: { ...earlier, ...object.metadata.annotations } }
      : object.metadata;
    const uid = this.world.certManager.ownsSecrets && { uid: `configmap-${metadata.name}` };
    configMaps.set(object.metadata.name, frozen({ ...object, metadata: { ...metadata, ...uid } }));
  }

  /** What another field manager applies adds to the object that is there. */
  private annotate({ kind, metadata: { name, annotations } }: KubeObject): void {
    const { certManager, configMaps } = this.world;
    const secret = certManager.secrets.get(name);
    const live = kind === "Secret" ? secret?.object : configMaps.get(name);
    if (!live) throw new Failure("invalid", `${kind} ${name} would be made without content`);
    const metadata = { ...live.metadata, annotations: { ...live.metadata.annotations, ...annotations } };
    const object = frozen({ ...live, metadata });
    if (secret) certManager.secrets.set(name, { ...secret, object });
    else configMaps.set(name, object);
  }

  async get(_apiVersion: string, kind: string, _namespace: string | undefined, name: string) {
    const { certManager, configMaps, workload } = this.world;
    // The world has no self-signed issuers. The other objects of `tls.issuer` exist as long as its Issuer does.
    const isOfOwnCa =
      kind === "Certificate"
        ? /-ca-\d+$/.test(name) && certManager.issuers.has(`Issuer/${name}`)
        : kind === "Issuer" && name.endsWith("-root");
    if (isOfOwnCa) return { apiVersion: _apiVersion, kind, metadata: issuerMetadata(name), spec: {} };
    const ofCa = caObject(certManager, kind, name);
    if (ofCa) return ofCa;
    if (kind === "Certificate") return withRenewalTime(certManager, certManager.certificates.get(name));
    if (kind === "Issuer" || kind === "ClusterIssuer") return issuerObject(this.world, kind, name);
    if (kind === "Secret") return this.world.secrets.get(name) ?? withData(certManager.secrets.get(name));
    if (kind === "ConfigMap") return configMaps.get(name);
    if (kind === "Pod") return this.all(kind, _namespace).find(({ metadata }) => metadata.name === name);
    if (kind === "Node") return this.world.room.node();
    if (kind === "Lease") return this.world.lease;
    if (kind === "Job") return this.world.jobs.get(name);
    if (kind === "StorageClass") return this.world.surroundings.get(`${kind}/${name}`);
    if (["Service", "PodDisruptionBudget", "NetworkPolicy", "CronJob"].includes(kind)) {
      const { surroundings, people } = this.world;
      const areMade =
        workload ||
        (this.world.data.update && !this.world.hadWorkload) ||
        surroundings.has(`Service/${this.world.spec.name}`);
      const isThere = areMade && !people.deletedSurroundings.has(`${kind}/${name}`);
      return (
        surroundings.get(`${kind}/${name}`) ??
        (isThere ? { apiVersion: _apiVersion, kind, metadata: { name } } : undefined)
      );
    }
    if (kind === "PersistentVolumeClaim")
      return this.world.surroundings.get(`${kind}/${name}`) ?? this.claim(kind, name);
    if (["Deployment", "StatefulSet", "DaemonSet"].includes(kind) && ![this.world.spec.name, OLD].includes(name))
      return this.world.clients.find(kind, name)?.object();
    if (kind === workload?.object.kind) return workload.object;
    throw new Error(`the simulated world knows no ${kind}`);
  }

  private claim(kind: string, name: string): KubeObject | undefined {
    const { workload, data, volumes } = this.world;
    return kind === "PersistentVolumeClaim" && (workload || data.matters || this.world.founding.matters)
      ? volumes.object(name)
      : undefined;
  }

  async list(
    _apiVersion: string,
    kind: string,
    namespace: string | undefined,
    selector?: string,
  ): Promise<KubeObject[]> {
    return this.all(kind, namespace)
      .filter((object) => selects(selector, object))
      .map(listed);
  }

  private all(kind: string, namespace: string | undefined): KubeObject[] {
    if (kind === "Pod")
      return [
        ...this.world.pods.map((pod) => podObject(pod, namespace ?? "")),
        ...this.world.otherPods,
        ...this.world.clients.podObjects(),
        ...this.world.jobs.pods(),
      ];
    if (kind === "Certificate") return [...this.world.certManager.certificates.values()];
    if (kind === "Secret") return [...this.world.certManager.secrets.values()].map(({ object }) => object);
    if (kind === "CertificateRequest") {
      const { requests, history } = this.world.certManager;
      return [...requests.values(), ...[...history.values()].flat(), ...this.world.requests];
    }
    if (["PersistentVolume", "Event", "NetworkPolicy"].includes(kind)) return [];
    if (kind === "Service") return this.world.old?.services ?? [];
    if (kind === this.world.spec.workload.kind) return this.world.workload ? [this.world.workload.object] : [];
    if (kind === "StorageClass") return this.world.founding.classes();
    if (kind === "ResourceQuota") return this.world.room.quotas();
    if (kind === "PodDisruptionBudget") return this.world.room.budgets();
    if (kind === "Node") return [this.world.room.node()];
    if (kind === "Issuer")
      return this.world.issuersElsewhere.map((metadata) => ({ apiVersion: "cert-manager.io/v1", kind, metadata }));
    throw new Error(`the simulated world knows no ${kind}`);
  }

  async create(object: KubeObject): Promise<KubeObject> {
    assertConventions(this.world, object);
    if (object.kind === "PersistentVolumeClaim") return this.world.volumes.create(object);
    return this.writeLease(object);
  }

  async replace(object: KubeObject): Promise<KubeObject> {
    assertConventions(this.world, object);
    return this.writeLease(object);
  }

  private writeLease(object: KubeObject): KubeObject {
    if (object.kind !== "Lease") throw new Error(`the engine must not create or replace a ${object.kind}`);
    this.world.lease = frozen(object);
    return object;
  }

  async setManagers({ kind }: KubeObject, managedFields: ManagedFields[]) {
    const { workload } = this.world;
    if (kind !== workload?.object.kind) throw new Error(`the simulated world knows no field managers of a ${kind}`);
    workload.object = frozen({ ...workload.object, metadata: { ...workload.object.metadata, managedFields } });
  }

  async replaceStatus(object: KubeObject) {
    this.world.certManager.replaceStatus(object as unknown as CertificateObject);
  }

  async delete(_apiVersion: string, kind: string, _namespace: string | undefined, name: string, uid?: string) {
    const { certManager, configMaps } = this.world;
    if (kind === "PersistentVolumeClaim" && !uid)
      throw new Error(`the engine must not delete ${name} by its name alone`);
    if (kind === "PersistentVolumeClaim" && uid !== this.world.volumes.object(name)?.metadata.uid) return;
    this.events.deleting(kind, name);
    if (kind === "Certificate") certManager.delete(name);
    else if (kind === "Issuer") certManager.issuers.delete(`Issuer/${name}`);
    else if (kind === "Secret") certManager.deleteSecret(name);
    else if (kind === "ConfigMap") configMaps.delete(name);
    else if (kind === "Lease") this.world.lease = undefined;
    else if (kind === "Job") this.world.jobs.delete(name);
    else if (kind === "PersistentVolumeClaim") this.world.volumes.deleteClaim(name);
    else if (kind === this.world.workload?.object.kind && this.world.replicas === 0) this.world.workload = undefined;
    else throw new Error(`the engine must not delete a ${kind}`);
    for (const secret of garbage(this.world)) {
      this.events.deleting("Secret", secret);
      certManager.deleteSecret(secret);
    }
  }

  async evict(_namespace: string, name: string, uid: string) {
    const client = this.world.clients.pods.find(({ pod }) => pod.uid === uid);
    client?.application.evict(client.pod);
    if (client) return "evicted" as const;
    const pod = this.world.pods.find((candidate) => candidate.name === name && candidate.uid === uid);
    if (!pod) return "gone" as const;
    if (pod.phase === "terminating") return "evicted" as const;
    if (this.blocked(pod.ready && !pod.hasBrokenSidecar)) return "blocked" as const;
    this.events.evicting(name);
    this.world.deletePod(pod);
    return "evicted" as const;
  }

  async tryEviction() {}

  private created(object: KubeObject): KubeObject {
    const creationTimestamp = new Date(this.world.now()).toISOString();
    return frozen({ ...object, metadata: { ...object.metadata, creationTimestamp } });
  }

  async deletePod(_namespace: string, name: string, uid: string) {
    const pod = this.world.pods.find((candidate) => candidate.name === name && candidate.uid === uid);
    if (!pod) return "gone" as const;
    if (pod.phase === "terminating") return "deleted" as const;
    this.events.evicting(name);
    this.world.deletePod(pod);
    return "deleted" as const;
  }

  /** `maxUnavailable: 1` with `AlwaysAllow` for pods that are not healthy. */
  private blocked(ready: boolean): boolean {
    const { world } = this;
    if (world.now() < world.evictionsBlockedUntil || (ready && world.room.has("budget"))) return true;
    const healthy = world.pods.filter(
      (pod) => pod.ready && !pod.hasBrokenSidecar && pod.phase !== "terminating",
    ).length;
    return world.budget && ready && healthy < world.replicas;
  }

  /** A changed annotation makes the kubelet look at the pod, and so refresh its files. */
  async annotatePod(_namespace: string, name: string) {
    const pod = this.world.pods.find((candidate) => candidate.name === name);
    if (pod) this.world.timeline.after(200, () => this.world.kubelet.refreshFiles(pod));
    const client = this.world.clients.pods.find((each) => each.pod.name === name);
    if (client) this.world.timeline.after(200, () => client.application.refreshFiles(client.pod));
  }

  /** The world's claims keep no labels of the config. */
  async patchMetadata({ kind, metadata: { name } }: KubeObject, patch: MetadataPatch) {
    const { configMaps, certManager } = this.world;
    const [map, secret] = [configMaps.get(name), certManager.secrets.get(name)];
    if (kind === "PersistentVolumeClaim") this.world.volumes.patchMarks(name, patch.annotations);
    if (kind === "ConfigMap" && map) configMaps.set(name, patchedMetadata(map, patch));
    if (kind === "Secret" && secret)
      certManager.secrets.set(name, { ...secret, object: patchedMetadata(secret.object, patch) });
  }

  async configMapData(_namespace: string, name: string) {
    return this.world.configMaps.get(name)?.data as Record<string, string> | undefined;
  }

  async secretMaterial(_namespace: string, name: string) {
    const { secrets, issuers } = this.world.certManager;
    const ca = [...issuers.values()].find(({ authority }) => caSecretOf(authority.name) === name);
    if (ca) return { certificate: (ca.habits?.signsWith?.certificate ?? "") + ca.authority.certificate, key: "" };
    const secret = secrets.get(name);
    return secret && { certificate: secret.certificate, key: secret.key, ca: secret.ca };
  }

  async issuer(kind: string, _namespace: string, name: string) {
    return this.world.certManager.issuers.get(`${kind}/${name}`);
  }
}

function selects(selector: string | undefined, { metadata }: KubeObject): boolean {
  if (selector === undefined) return true;
  const pairs = selector.split(",").map((pair) => pair.split("="));
  return pairs.every(([label = "", value]) => metadata.labels?.[label] === value);
}

function issuerObject(world: World, kind: string, name: string): KubeObject | undefined {
  const issuer = world.certManager.issuers.get(`${kind}/${name}`);
  if (!issuer) return undefined;
  const spec = issuer.type === "ca" ? { ca: { secretName: caSecretOf(issuer.authority.name) } } : { [issuer.type]: {} };
  return { apiVersion: "cert-manager.io/v1", kind, metadata: issuerMetadata(name), spec };
}

/** The objects of `tls.issuer` have the labels with which Pulumi creates them. */
function issuerMetadata(name: string) {
  const [, own] = /^(.+)-(root|ca-\d+)$/.exec(name) ?? [];
  return own ? { name, labels: labels({ name: own }, "issuer") } : { name };
}

/** Who would miss a Secret or ConfigMap: pods that mount it, and those that the workload would make next. */
export function usersOf(world: World, kind: string, name: string): string[] {
  const mounted = kind === "Secret" ? secretsOf : kind === "ConfigMap" ? configMapsOf : () => [];
  const pods = world.pods.filter((pod) => pod.phase !== "terminating" && mounted(pod.template).includes(name));
  const template = world.workload?.object.spec.template;
  return [...pods.map((pod) => pod.name), ...(template && mounted(template).includes(name) ? ["the template"] : [])];
}

/** The Secret of a certificate as the API server returns it. */
function withData(secret?: {
  object: KubeObject;
  certificate: string;
  key: string;
  ca?: string;
}): KubeObject | undefined {
  if (!secret) return undefined;
  const base64 = (text = ""): string => Buffer.from(text).toString("base64");
  const data = { "tls.crt": base64(secret.certificate), "tls.key": base64(secret.key), "ca.crt": base64(secret.ca) };
  return frozen({ data, ...secret.object });
}
