import type { LivePod, LiveWorkload } from "../../../engine/ports";
import type { KubeObject } from "../../../manifests";
import { PLAIN } from "../../../manifests";
import { authority, issue } from "./leaves";
import type { RaftMember } from "./raft";
import { BEGINNING } from "./timeline";
import type { World } from "./world";

export const OLD = "old";

/** A StatefulSet of somebody else, whose etcd another cluster takes over. */
export class OldSet {
  replicas: number;
  containers: object[] = [];
  volumes: object[] = [];
  services: KubeObject[] = [];
  /** Also those of its pods. */
  labels: Record<string, string> = {};
  annotations: Record<string, string> = {};

  constructor(
    private readonly world: World,
    replicas: number,
    private readonly ca: string | undefined,
  ) {
    this.replicas = replicas;
    const { raft, spec } = world;
    raft.members = Array.from({ length: replicas }, (_, index) => this.member(index));
    raft.versions.started(spec.version, raft.members);
    raft.changed();
  }

  private member(index: number): RaftMember {
    const { spec } = this.world;
    const now = this.world.now();
    const name = `${OLD}-${index}`;
    const host = `${name}.${OLD}.${spec.namespace}.svc.cluster.local`;
    const url = (port: number) => `${this.ca ? "https" : "http"}://${host}:${port}`;
    const from = this.ca === undefined ? undefined : authority(this.ca, 0, BEGINNING);
    const issued = from && issue(from, { dnsNames: [host] }, index, this.world.certManager.issuersTime);
    const leaf = () => issued?.certificate;
    return {
      id: `c${index}`,
      name,
      // Beyond those of the cluster's own members.
      ordinal: 10 + index,
      peerUrls: [url(2380)],
      clientUrls: [url(2379)],
      isLearner: false,
      isOld: true,
      begun: true,
      lost: false,
      stored: 1,
      data: { storage: spec.version.split(".").slice(0, 2).join("."), bygone: false } as RaftMember["data"],
      process: {
        version: spec.version,
        snapshots: 0,
        stage: from ? { peer: "tls", client: "tls" } : PLAIN,
        trust: from?.certificate ?? "",
        peerLeaf: leaf,
        serverLeaf: leaf,
        startedAt: now,
        servingFrom: now,
        caughtUpAt: now,
      },
    };
  }

  live(): LiveWorkload {
    const metadata = { name: OLD, namespace: this.world.spec.namespace, labels: this.labels };
    const spec = {
      serviceName: OLD,
      template: { metadata: { labels: this.labels }, spec: { containers: this.containers, volumes: this.volumes } },
    };
    const object: KubeObject = { apiVersion: "apps/v1", kind: "StatefulSet", metadata, spec };
    return {
      kind: "StatefulSet",
      uid: OLD,
      generation: 1,
      observedGeneration: 1,
      replicas: this.replicas,
      updateRevision: OLD,
      annotations: this.annotations,
      templateAnnotations: {},
      object,
    };
  }

  pods(): LivePod[] {
    return Array.from({ length: this.replicas }, (_, ordinal) => ({
      name: `${OLD}-${ordinal}`,
      uid: `${OLD}-${ordinal}`,
      ordinal,
      revision: OLD,
      ready: this.world.raft.members.some(({ name, process }) => name === `${OLD}-${ordinal}` && process !== undefined),
      terminating: false,
      annotations: {},
    }));
  }

  scale(replicas: number): void {
    this.replicas = replicas;
    for (const member of this.world.raft.members)
      if (member.isOld && member.ordinal >= 10 + replicas) {
        member.process = undefined;
        this.world.onOldStopped(member.name);
      }
    this.world.raft.changed();
  }
}
