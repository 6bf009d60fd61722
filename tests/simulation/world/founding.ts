import { minorOf, recoveryClaimNames } from "../../../config";
import type { LiveWorkload } from "../../../engine/ports";
import type { KubeObject } from "../../../manifests";
import type { RaftMember } from "./raft";
import type { World } from "./world";

/** A StorageClass that gives no volumes, and a domain that DNS does not know. */
export const ABSENT_CLASS = "absent";
export const WRONG_DOMAIN = "corp.invalid";

/** The first start of a cluster, with what can keep it from forming. */
export class Founding {
  /** Whether claims have only the marks that an update has written, and outlive the workload. */
  matters = false;
  /** When the workload was created. */
  since = 0;

  constructor(private readonly world: World) {}

  /** Whether members hold a list of peers that nobody can dial. */
  get isStranded(): boolean {
    return this.world.raft.members.some(({ stranded }) => stranded);
  }

  /** A member without data starts with this list. The first one decides what the cluster is. */
  begin(ordinal: number, list: string, version: string): RaftMember {
    const { raft } = this.world;
    const entries = list.split(",");
    if (this.matters && raft.committed === 0 && !raft.members.some(({ begun }) => begun)) {
      raft.versions.cluster = minorOf(version);
      raft.bootstrap(list.includes("=https:") ? "https" : "http", undefined, entries.length);
    }
    const member = this.world.member({ ordinal });
    if (member && list.includes(WRONG_DOMAIN)) member.stranded = true;
    return member;
  }

  /** Lets the mistakes of a first install also hold up a restore or a migration. */
  withSeed(): void {
    const { jobs, raft, volumes, spec } = this.world;
    this.matters = true;
    const [start, addLearner] = [jobs.start.bind(jobs), raft.addLearner.bind(raft)];
    jobs.start = (job) => {
      const isHeld = volumes.classOf(volumes.ordinalOf(recoveryClaimNames(spec)[0])) === ABSENT_CLASS;
      start(job);
      // The world carries out only the very object that it has started.
      if (isHeld) Reflect.get(jobs, "all").set(job.metadata.name, { ...job });
    };
    raft.addLearner = (url) => {
      addLearner(url.replace(WRONG_DOMAIN, spec.clusterDomain));
      const learner = raft.members.find(({ isLearner }) => isLearner)!;
      if (url.includes(WRONG_DOMAIN)) Object.assign(learner, { peerUrls: [url], stranded: true });
    };
  }

  /** Its volume is gone, and nothing was ever written. */
  forget(member: RaftMember | undefined): void {
    if (!this.matters || !member || this.world.raft.committed > 0) return;
    Object.assign(member, { begun: false, stranded: false, clientUrls: [] });
    this.world.raft.changed();
  }

  dated(live: LiveWorkload | undefined): LiveWorkload | undefined {
    if (!live || !this.matters) return live;
    const metadata = { ...live.object.metadata, creationTimestamp: new Date(this.since).toISOString() };
    return { ...live, object: { ...live.object, metadata } };
  }

  classes(): KubeObject[] {
    const annotations = { "storageclass.kubernetes.io/is-default-class": "true" };
    const given = [...this.world.surroundings].filter(([key]) => key.startsWith("StorageClass/"));
    const standard = {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "standard", annotations },
    };
    return [
      standard,
      ...given.flatMap(([key, object]) =>
        key.endsWith("/standard") ? [] : { ...object, metadata: { name: key.split("/")[1] } },
      ),
    ];
  }
}
