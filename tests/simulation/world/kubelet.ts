import type { KubeObject } from "../../../manifests";
import type { CertManager } from "./cert-manager";
import { configMapItemsOf, configMapsOf, mountedBundle, type Pod, type PodTemplate, secretsOf } from "./pods";
import type { RaftMember } from "./raft";
import type { World } from "./world";

/** The kubelet looks at a pod's mounts this often, when nothing makes it look earlier. */
export const KUBELET_SYNC_MS = 75_000;

/** Secrets and ConfigMaps as the kubelet knows them. */
interface KubeletView {
  secrets: CertManager["secrets"];
  configMaps: Map<string, KubeObject>;
}

/** Brings Secrets and ConfigMaps to the pods. One stands for the kubelets of all nodes. */
export class Kubelet {
  /** By member. */
  readonly memoryNeeds = new Map<string, string>();
  readonly fatalFlags = new Set(["--snapshot-count=13"]);
  /** The etcd in images whose tags name none. */
  readonly releases = new Map<string, string>();
  /** What a kubelet that lags still believes. */
  private stale: KubeletView | undefined;
  private staleUntil = 0;
  /** The peer certificates in the pods when it began to lag. */
  private shownBefore: (string | undefined)[] = [];

  constructor(private readonly world: World) {}

  /** Of a Secret that no pod mounts yet it reads the latest: watches begin with a pod, and end with the last one. */
  get view(): KubeletView {
    const { certManager, configMaps } = this.world;
    const { secrets } = certManager;
    if (!this.stale) return { secrets, configMaps };
    return { ...this.stale, secrets: new Map([...secrets, ...this.stale.secrets]) };
  }

  /** What a pod waits for before its containers start. */
  missingVolumes(template: PodTemplate): string | undefined {
    const { secrets, configMaps } = this.view;
    const secret = secretsOf(template).find((name) => !secrets.has(name));
    if (secret) return `secret "${secret}"`;
    const configMap = configMapsOf(template).find((name) => !configMaps.has(name));
    if (configMap) return `configmap "${configMap}"`;
    const [item] = configMapItemsOf(template);
    return item && mountedBundle(template, configMaps) === undefined ? `configmap key "${item.key}"` : undefined;
  }

  /** The kubelet writes what Secrets and ConfigMaps hold now into the pod's files. Those of a deleted object stay. */
  refreshFiles(pod: Pod): void {
    const { secrets, configMaps } = this.view;
    const leaf = (alias: "peer" | "server") => {
      const name = secretsOf(pod.template).find((secretName) => secretName.includes(alias));
      return name === undefined ? undefined : (secrets.get(name)?.certificate ?? pod.files[alias]);
    };
    // YAML without a trust bundle takes the CA from a certificate's Secret.
    const caSecret = pod.template.spec.volumes?.find(({ name }) => name === "tls-ca")?.secret?.secretName;
    const trust = mountedBundle(pod.template, configMaps) ?? secrets.get(caSecret)?.ca ?? pod.files.trust;
    // Members on hosts may have one certificate for both ports.
    const [first, second] = secretsOf(pod.template);
    const list = configMaps.get(configMapsOf(pod.template).find((name) => name.includes("revocations")));
    const crl = list?.binaryData?.["revoked.crl"] ?? pod.files.crl;
    pod.files = { peer: leaf(first === second ? "server" : "peer"), server: leaf("server"), trust, crl };
    pod.filesAt = this.world.now();
    this.world.raft.changed();
  }

  /** For a while the kubelet sees the Secrets and ConfigMaps that it watches as they are now. */
  lag(ms: number): void {
    const pods = [...this.world.pods, ...this.world.clients.pods.map(({ pod }) => pod)];
    const watched = new Set(pods.flatMap((pod) => secretsOf(pod.template)));
    const secrets = [...this.world.certManager.secrets].filter(([name]) => watched.has(name));
    this.stale = { secrets: new Map(secrets), configMaps: new Map(this.world.configMaps) };
    this.staleUntil = this.world.now() + ms;
    this.shownBefore = this.world.pods.map(({ files }) => files.peer);
    this.world.timeline.after(ms, () => {
      if (this.world.now() < this.staleUntil) return;
      this.stale = undefined;
      this.refreshAll();
    });
  }

  refreshAll(): void {
    for (const pod of this.world.pods) this.refreshFiles(pod);
  }

  /**
   * Whether a Secret has got another peer certificate and then the previous one again, and the kubelet has brought the one in
   * between only afterwards. Until then, the member showed what the Secret holds.
   */
  showsReverted(member: RaftMember): boolean {
    const pod = this.stale && this.world.pods.find(({ ordinal }) => ordinal === member.ordinal);
    const name = pod && secretsOf(pod.template).find((each) => each.includes("peer"));
    const held = name && this.world.certManager.secrets.get(name)?.certificate;
    return Boolean(held) && this.shownBefore.includes(held) && pod.files.peer !== held;
  }

  /** Whether the kubelet has brought a member something that its Secret no longer holds: nobody can see it coming. */
  servesBygone(member: RaftMember): boolean {
    const pod = this.stale && this.world.pods.find(({ ordinal }) => ordinal === member.ordinal);
    const { secrets } = this.world.certManager;
    const name = pod && secretsOf(pod.template).find((each) => each.includes("server"));
    return name !== undefined && secrets.get(name)?.certificate !== member.process?.serverLeaf();
  }
}
