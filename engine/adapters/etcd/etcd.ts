import type { CallOptions } from "@grpc/grpc-js";
import type { Etcd3 } from "etcd3";
import { CLIENT_PORT } from "../../../config";
import {
  type AccountChange,
  type Accounts,
  type Authentication,
  type ClientCredentials,
  type EtcdPort,
  Failure,
  type HashAnswer,
  type Member,
  type MemberAddress,
  type MemberStatus,
  type MemberStorage,
  type MemberVersions,
  type PodAddress,
  type ProbeResult,
  type ProbeTarget,
  type PublicStatus,
  tolerate,
} from "../../ports";
import type { Memory } from "../memory";
import { PATIENCE_MS } from "../pause";
import { LineError, type Transport } from "../transport";
import { changeAccounts, readAccounts } from "./accounts";
import { Channels } from "./channels";
import type { MemberCall } from "./client";
import { EtcdError, isDenial } from "./error";
import { forwardsToLeader } from "./forwarding";
import { hashKeys } from "./hash";
import { idIn, publicStatusIn, storageIn, versionsIn } from "./metrics";
import { MetricsClient } from "./metrics-client";
import { PeerHistory, roundTripsIn } from "./peers";
import { probeMember } from "./probe";
import { rawCall } from "./raw-call";
import { registeredUrls } from "./registered-urls";
import { servedCertificate } from "./served-certificate";
import { statusErrors } from "./status-errors";
import { compact, disarm, GET, nameOf, statusStorage } from "./storage";
import { Tokens } from "./tokens";
import { clusterVersion, setDowngrade, statusVersions } from "./versions";

export interface EtcdAdapterOptions {
  /** Client port of the members. Default 2379. */
  clientPort?: number;
}

type Run<T> = (client: Etcd3, options: CallOptions) => Promise<T>;

/** How many times a read is attempted while the connection to the cluster is failing. */
const ATTEMPTS = 3;

/** Callers repeat these reads to see what has changed. */
const UNCACHED = ["status", "hash", "preload"];

/**
 * Accesses etcd through its gRPC API. Each call goes only to the given member. A change runs once; a read is retried if
 * its connection is at fault. Deadlines grow with the round-trip latency to the cluster. With https, verifies that the
 * member's certificate contains the member's FQDN. Every error is a `Failure`.
 */
export class EtcdAdapter implements EtcdPort {
  readonly #transport: Transport;
  readonly #port: number;
  #tokens = new Tokens();
  #channels: Channels;
  #metrics: MetricsClient;
  #memory: Memory | undefined;
  readonly #peers = new Map<string, PeerHistory>();

  constructor(transport: Transport, options: EtcdAdapterOptions = {}) {
    this.#transport = transport;
    this.#port = options.clientPort ?? CLIENT_PORT;
    this.#metrics = new MetricsClient(transport);
    this.#channels = new Channels(transport, this.#port);
  }

  /** An adapter that shares the connections and caches most reads. */
  remembering(memory: Memory): EtcdAdapter {
    const adapter = new EtcdAdapter(this.#transport, { clientPort: this.#port });
    [adapter.#tokens, adapter.#channels, adapter.#metrics] = [this.#tokens, this.#channels, this.#metrics];
    adapter.#memory = memory;
    return adapter;
  }

  /** `leader` is `0` if the member knows no leader. */
  status(member: MemberAddress, deadlineMs: number): Promise<MemberStatus> {
    return this.#read(member, "status", deadlineMs, async (client, options) => {
      const answer = await client.maintenance.status(options);
      return {
        id: hex(answer.header.member_id),
        leader: hex(answer.leader),
        term: BigInt(answer.raftTerm),
        raftIndex: BigInt(answer.raftIndex),
        appliedIndex: BigInt(answer.raftAppliedIndex),
        revision: BigInt(answer.header.revision),
        isLearner: answer.isLearner,
        version: answer.version,
        ...statusErrors(answer.errors),
        size: Number(answer.dbSize),
      };
    });
  }

  /** A linearizable read: returns the list that a quorum has agreed on, and fails without a quorum. */
  memberList(member: MemberAddress, deadlineMs: number): Promise<Member[]> {
    return this.#read(member, "memberList", deadlineMs, async (client, options) => {
      const answer = await client.cluster.memberList({ linearizable: true }, options);
      return answer.members.map(({ ID, name, peerURLs, clientURLs, isLearner }) => ({
        id: hex(ID),
        name,
        peerUrls: peerURLs,
        clientUrls: clientURLs,
        isLearner,
      }));
    });
  }

  updatePeerUrls(member: MemberAddress, id: string, peerUrls: string[], deadlineMs: number): Promise<void> {
    return this.#call(member, "updatePeerUrls", deadlineMs, async (client, options) => {
      await client.cluster.memberUpdate({ ID: decimal(id), peerURLs: peerUrls }, options);
    });
  }

  addLearner(member: MemberAddress, peerUrl: string, deadlineMs: number): Promise<void> {
    return this.#call(member, "addLearner", deadlineMs, async (client, options) => {
      await client.cluster.memberAdd({ peerURLs: [peerUrl], isLearner: true }, options);
    });
  }

  promote(member: MemberAddress, id: string, deadlineMs: number): Promise<void> {
    return this.#call(member, "promote", deadlineMs, async (client, options) => {
      await client.cluster.memberPromote({ ID: decimal(id) }, options);
    });
  }

  removeMember(member: MemberAddress, id: string, deadlineMs: number): Promise<void> {
    return this.#call(member, "removeMember", deadlineMs, async (client, options) => {
      await client.cluster.memberRemove({ ID: decimal(id) }, options);
    });
  }

  moveLeader(leader: MemberAddress, transfereeId: string, deadlineMs: number): Promise<void> {
    return this.#call(leader, "moveLeader", deadlineMs, async (client, options) => {
      await client.maintenance.moveLeader({ targetID: decimal(transfereeId) }, options);
    });
  }

  async versions(member: MemberAddress, deadlineMs: number): Promise<MemberVersions> {
    const [status, metrics] = await Promise.all([
      this.#read(member, "versions", deadlineMs, statusVersions),
      this.#page(member, "/metrics", deadlineMs).then(versionsIn),
    ]);
    return { ...status, ...metrics, cluster: metrics.cluster ?? clusterVersion(status) };
  }

  setDowngrade(member: MemberAddress, minor: string | undefined, deadlineMs: number): Promise<void> {
    return this.#call(member, "downgrade", deadlineMs, (client, options) => setDowngrade(client, minor, options));
  }

  alarms(member: MemberAddress, deadlineMs: number): Promise<string[]> {
    return this.#read(member, "alarms", deadlineMs, async (client, options) => {
      const answer = await client.maintenance.alarm({ action: GET }, options);
      // Several members may raise the same alarm.
      return [...new Set(answer.alarms.map(nameOf))];
    });
  }

  disarm(member: MemberAddress, alarm: string, deadlineMs: number): Promise<void> {
    return this.#call(member, "disarm", deadlineMs, (client, options) => disarm(client, alarm, options));
  }

  async storage(member: MemberAddress, deadlineMs: number): Promise<MemberStorage> {
    const [status, metrics] = await Promise.all([
      this.#read(member, "storage", deadlineMs, statusStorage),
      this.#page(member, "/metrics", deadlineMs).then(storageIn),
    ]);
    return { ...status, ...metrics };
  }

  hash(member: MemberAddress, revision: bigint | undefined, deadlineMs: number): Promise<HashAnswer> {
    return this.#read(member, "hash", deadlineMs, (client, options) => hashKeys(client, revision, options));
  }

  /** etcd's `Hash` call reads every page in a transaction of its own. Its result differs even between healthy members. */
  preload(member: MemberAddress, deadlineMs: number): Promise<void> {
    return this.#read(member, "preload", deadlineMs, async (client, options) => {
      await rawCall(client, "Maintenance/Hash", Buffer.alloc(0), options);
    });
  }

  compact(member: MemberAddress, revision: bigint, deadlineMs: number): Promise<boolean> {
    return this.#call(member, "compact", deadlineMs, (client, options) => compact(client, revision, options));
  }

  defragment(member: MemberAddress, deadlineMs: number): Promise<void> {
    return this.#call(member, "defragment", deadlineMs, async (client, options) => {
      await client.maintenance.defragment(options);
    });
  }

  accounts(member: MemberAddress, deadlineMs: number): Promise<Accounts> {
    return this.#read(member, "accounts", deadlineMs, readAccounts);
  }

  changeAccounts(member: MemberAddress, change: AccountChange, deadlineMs: number): Promise<void> {
    return this.#call(member, change.kind, deadlineMs, (client, options) => changeAccounts(client, change, options));
  }

  /**
   * Checks whether authentication is enabled and, if so, lists the roles, which requires the root role. Up to etcd 3.6,
   * even checking whether authentication is enabled requires that role.
   */
  async authentication(member: MemberAddress, deadlineMs: number): Promise<Authentication> {
    try {
      return await this.#read(member, "authentication", deadlineMs, async (client, options) => {
        const { enabled: on } = await client.auth.authStatus(options);
        if (on) await client.auth.roleList(options);
        return { on };
      });
    } catch (error) {
      const denied = error instanceof EtcdError ? error.detail : "";
      if (denied.includes("password was given for no password user"))
        return { on: true, denied, takesNoPassword: true };
      if (!isDenial(denied)) throw error;
      return { on: true, denied, ...(denied.includes("permission denied") && { lacksRole: true }) };
    }
  }

  /** See `probeMember`. */
  probe(member: MemberAddress, deadlineMs: number, target?: ProbeTarget): Promise<ProbeResult> {
    return probeMember(
      this.#transport,
      member,
      { port: this.#port, protocol: "http", ...target },
      this.#allowed(deadlineMs),
    );
  }

  async identity(pod: PodAddress, deadlineMs: number): Promise<string> {
    return idIn(await this.#page(pod, "/metrics", deadlineMs), pod, deadlineMs);
  }

  async publicStatus(pod: PodAddress, deadlineMs: number): Promise<PublicStatus> {
    const [metrics, health = ""] = await Promise.all([
      this.#page(pod, "/metrics", deadlineMs),
      this.#page(pod, "/health?serializable=true", deadlineMs).catch(tolerate("no-answer")),
    ]);
    return { id: idIn(metrics, pod, deadlineMs), ...publicStatusIn(metrics, health) };
  }

  async peers(pod: PodAddress, deadlineMs: number): Promise<string[]> {
    const key = `${pod.host} ${pod.uid}`;
    const history = this.#peers.get(key) ?? new PeerHistory();
    this.#peers.set(key, history);
    return history.connected(await this.#page(pod, "/metrics", deadlineMs), performance.now());
  }

  async roundTrips(pod: PodAddress, deadlineMs: number): Promise<Record<string, number>> {
    return roundTripsIn(await this.#page(pod, "/metrics", deadlineMs));
  }

  forwards(member: MemberAddress, deadlineMs: number): Promise<boolean> {
    return this.#read(member, "forwards", deadlineMs, forwardsToLeader);
  }

  registeredUrls(member: MemberAddress, deadlineMs: number): Promise<string[]> {
    return this.#ask(undefined, () => registeredUrls(this.#transport, member, this.#allowed(deadlineMs)));
  }

  servedCertificate(
    pod: PodAddress,
    port: number,
    credentials: ClientCredentials | undefined,
    deadlineMs: number,
  ): Promise<string> {
    return this.#ask(undefined, () =>
      servedCertificate(this.#transport, pod, port, credentials, this.#allowed(deadlineMs)),
    );
  }

  #call<T>(member: MemberAddress, name: string, deadlineMs: number, run: Run<T>): Promise<T> {
    return this.#channels.once(member, this.#asUser(member, name, deadlineMs, run));
  }

  #read<T>(member: MemberAddress, name: string, deadlineMs: number, run: Run<T>): Promise<T> {
    const ask = () => this.#channels.read(member, this.#asUser(member, name, deadlineMs, run));
    return this.#ask(UNCACHED.includes(name) ? undefined : [name, member], ask);
  }

  #page(pod: PodAddress, path: string, deadlineMs: number): Promise<string> {
    return this.#ask([path, pod.namespace, pod.pod, pod.uid], () =>
      this.#metrics.read(pod, path, this.#allowed(deadlineMs)),
    );
  }

  async #ask<T>(question: unknown[] | undefined, ask: () => Promise<T>): Promise<T> {
    const pauseLimit = performance.now() + PATIENCE_MS;
    for (let attempt = 1; ; attempt++) {
      try {
        return await (this.#memory && question ? this.#memory.recall(question, ask) : ask());
      } catch (error) {
        const { cause } = error as Error;
        if (!(cause instanceof LineError)) throw error;
        if (attempt < ATTEMPTS && (!cause.pause || (await cause.pause.endsBy(pauseLimit)))) continue;
        throw new Failure(
          "unreached",
          `the connection to the Kubernetes API server keeps failing, so the state of the members is not known (${cause.message}). Check the network, and that proxies allow WebSockets`,
        );
      }
    }
  }

  #asUser<T>(member: MemberAddress, name: string, deadlineMs: number, run: Run<T>): MemberCall<T> {
    return {
      name,
      deadlineMs: this.#allowed(deadlineMs),
      run: (client, deadline) => this.#tokens.use(client, member, deadline, (options) => run(client, options)),
    };
  }

  #allowed(deadlineMs: number): number {
    return deadlineMs + (this.#transport.allowanceMs ?? 0);
  }
}

function hex(decimalId: string): string {
  return BigInt(decimalId).toString(16);
}

function decimal(hexId: string): string {
  return BigInt(`0x${hexId}`).toString();
}
