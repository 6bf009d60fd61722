import { EtcdAdapter } from "../../../../engine/adapters";
import type { MemberAddress } from "../../../../engine/ports";
import { DirectTransport } from "../direct-transport";
import { type EtcdBinary, eventually, TestCluster, type TestMember, testMembers } from "./etcd-process";

const ANSWER_MS = 2000;

/** Dials the members' processes on loopback. */
export function loopback(members: TestMember[]): DirectTransport {
  return new DirectTransport(({ pod }, port) => {
    const member = members.find((candidate) => candidate.pod === pod)!;
    const ports: Record<number, number> = {
      2379: member.clientPort,
      2380: member.peerPort,
      2381: member.metricsPort,
    };
    return { host: "127.0.0.1", port: ports[port]! };
  });
}

/** Three members without TLS, which answer, and the adapter that asks them. */
export class PlainMembers {
  readonly etcd: EtcdAdapter;
  readonly addresses: MemberAddress[];
  readonly #cluster: TestCluster;

  private constructor(
    readonly members: TestMember[],
    flags: string[],
    binary: EtcdBinary,
  ) {
    this.#cluster = new TestCluster(members, flags, { client: "http", peer: "http" }, binary);
    this.etcd = new EtcdAdapter(loopback(members));
    this.addresses = members.map(({ namespace, pod, host }) => ({ namespace, pod, host, scheme: "http" }));
  }

  static async start(flags: string[], binary: EtcdBinary): Promise<PlainMembers> {
    const started = new PlainMembers(await testMembers(3), flags, binary);
    started.#cluster.start();
    try {
      const ask = () => started.#all((address) => started.etcd.memberList(address, ANSWER_MS));
      const answer = await eventually(() => Promise.race([started.#cluster.ended, ask()]));
      if (answer instanceof Error) throw answer;
      return started;
    } catch (error) {
      await started.stop();
      throw error;
    }
  }

  #all<T>(ask: (address: MemberAddress) => Promise<T>): Promise<T[]> {
    return Promise.all(this.addresses.map(ask));
  }

  stop(): Promise<void> {
    return this.#cluster.stop();
  }
}
