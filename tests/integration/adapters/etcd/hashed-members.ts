import { setTimeout as sleep } from "node:timers/promises";
import { Etcd3 } from "etcd3";
import { parseSpec } from "../../../../config";
import { EtcdAdapter } from "../../../../engine/adapters";
import { Cluster } from "../../../../engine/cluster";
import { compareHashes, compareRoutinely, forgetComparisons, type Groups } from "../../../../engine/members";
import type { LivePod, Ports } from "../../../../engine/ports";
import { type EtcdBinary, eventually, TestCluster, testMembers } from "./etcd-process";
import { loopback } from "./plain-members";

/** Three members on loopback, a client for each, and the engine's comparison of them. */
export class HashedMembers {
  readonly clients: Etcd3[];
  readonly pods: LivePod[];
  readonly cluster: Cluster;

  private constructor(readonly processes: TestCluster) {
    const { members } = processes;
    this.clients = members.map(({ clientPort }) => new Etcd3({ hosts: `http://127.0.0.1:${clientPort}` }));
    this.pods = members.map(({ pod: name }, ordinal) => ({
      ...{ name, uid: name, ordinal, annotations: {}, revision: "" },
      ...{ ready: true, terminating: false },
    }));
    const ports = {
      etcd: new EtcdAdapter(loopback(members)),
      kube: { pods: async () => this.pods, workload: async () => ({ generation: 1, observedGeneration: 1 }) },
      clock: { now: Date.now, monotonic: () => performance.now(), sleep },
      report: {},
    };
    this.cluster = new Cluster(ports as unknown as Ports, parseSpec({ name: "etcd", namespace: "db" }).spec);
  }

  static async start(binary: EtcdBinary, flags: string[] = []): Promise<HashedMembers> {
    const started = new HashedMembers(new TestCluster(await testMembers(3), flags, undefined, binary));
    started.processes.start();
    await started.untilServing().catch(async (error: Error) => {
      await started.stop();
      throw error;
    });
    return started;
  }

  compare(): Promise<Groups | string> {
    return compareHashes(this.cluster, this.pods);
  }

  /** As a scheduled update does. */
  compareRoutinely(): Promise<Groups | string> {
    forgetComparisons(this.cluster);
    return compareRoutinely(this.cluster, this.pods, "hash");
  }

  /** Returns when every member has finished it. */
  async compact(revision: bigint): Promise<void> {
    await this.clients[0]!.kv.compact({ revision: String(revision) });
    const isDone = async (pod: LivePod) =>
      expect((await this.cluster.storage(pod)).compaction?.revision).toBe(revision);
    for (const pod of this.pods) await eventually(() => isDone(pod), 600_000);
  }

  /** How many hashes each member has computed on request. */
  hashCounts(): Promise<number[]> {
    const countOf = async ({ metricsPort }) => {
      const page = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
      return Number(/^etcd_mvcc_hash_rev_duration_seconds_count (.+)$/m.exec(page)![1]);
    };
    return Promise.all(this.processes.members.map(countOf));
  }

  async restart(ordinal: number, meanwhile?: (file: string) => void, binary?: EtcdBinary): Promise<void> {
    const member = this.processes.members[ordinal]!;
    this.clients[ordinal]!.close();
    await this.processes.restart(member, meanwhile, binary);
    await this.untilServing();
    this.clients[ordinal] = new Etcd3({ hosts: `http://127.0.0.1:${member.clientPort}` });
  }

  async lead(ordinal: number): Promise<void> {
    const { cluster, pods } = this;
    await eventually(async () => {
      const statuses = await Promise.all(pods.map((pod) => cluster.status(pod)));
      const leader = pods[statuses.findIndex(({ id, leader }) => id === leader)]!;
      await cluster.ports.etcd.moveLeader(await cluster.address(leader), statuses[ordinal]!.id, 10_000);
    });
  }

  /** Every member has then applied all earlier writes. */
  async untilServing(): Promise<void> {
    for (const pod of this.pods) await eventually(() => this.cluster.members([pod]), 60_000);
  }

  stop(): Promise<void> {
    for (const client of this.clients) client.close();
    return this.processes.stop();
  }
}
