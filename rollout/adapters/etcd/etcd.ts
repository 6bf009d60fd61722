import type { CallOptions } from "@grpc/grpc-js";
import { AlarmAction, type Etcd3 } from "etcd3";
import { CLIENT_PORT } from "../../../config";
import type {
  AccountChange,
  Accounts,
  Authentication,
  ClientCredentials,
  EtcdPort,
  Member,
  MemberAddress,
  MemberStatus,
  MemberStorage,
  MemberVersions,
  PodAddress,
  Vitals,
} from "../../ports";
import type { Transport } from "../transport";
import { changeAccounts, readAccounts } from "./accounts";
import { callMember } from "./client";
import { EtcdError } from "./error";
import { identity, metricsStorage, metricsVersions, vitals } from "./metrics";
import { probeMember } from "./probe";
import { servedCertificate } from "./served-certificate";
import { compact, disarm, nameOf, statusStorage } from "./storage";
import { isDenial, Tokens } from "./tokens";
import { clusterVersion, setDowngrade, statusVersions } from "./versions";

export interface EtcdAdapterOptions {
  /** Client port of the members. Default 2379. */
  clientPort?: number;
}

/**
 * etcd through its gRPC API. Each call goes to the given member only, runs once, and ends at its deadline. With https
 * it verifies that the member's certificate has the member's FQDN. All failures are `EtcdError`.
 */
export class EtcdAdapter implements EtcdPort {
  readonly #transport: Transport;
  readonly #port: number;
  readonly #tokens = new Tokens();

  constructor(transport: Transport, options: EtcdAdapterOptions = {}) {
    this.#transport = transport;
    this.#port = options.clientPort ?? CLIENT_PORT;
  }

  /** `leader` is `0` if the member knows no leader. */
  status(member: MemberAddress, deadlineMs: number): Promise<MemberStatus> {
    return this.#call(member, "status", deadlineMs, async (client, options) => {
      const answer = await client.maintenance.status(options);
      return {
        id: hex(answer.header.member_id),
        leader: hex(answer.leader),
        term: BigInt(answer.raftTerm),
        raftIndex: BigInt(answer.raftIndex),
        appliedIndex: BigInt(answer.raftAppliedIndex),
        isLearner: answer.isLearner,
        version: answer.version,
        errors: answer.errors,
        size: Number(answer.dbSize),
      };
    });
  }

  /** A linearizable read: returns the list that a quorum has agreed on, and fails without a quorum. */
  memberList(member: MemberAddress, deadlineMs: number): Promise<Member[]> {
    return this.#call(member, "memberList", deadlineMs, async (client, options) => {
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
      this.#call(member, "versions", deadlineMs, statusVersions),
      metricsVersions(this.#transport, member, deadlineMs),
    ]);
    return { ...status, ...metrics, cluster: metrics.cluster ?? clusterVersion(status) };
  }

  setDowngrade(member: MemberAddress, minor: string | undefined, deadlineMs: number): Promise<void> {
    return this.#call(member, "downgrade", deadlineMs, (client, options) => setDowngrade(client, minor, options));
  }

  alarms(member: MemberAddress, deadlineMs: number): Promise<string[]> {
    return this.#call(member, "alarms", deadlineMs, async (client, options) => {
      const answer = await client.maintenance.alarm({ action: AlarmAction.Get }, options);
      // Several members may raise the same alarm.
      return [...new Set(answer.alarms.map(nameOf))];
    });
  }

  disarm(member: MemberAddress, alarm: string, deadlineMs: number): Promise<void> {
    return this.#call(member, "disarm", deadlineMs, (client, options) => disarm(client, alarm, options));
  }

  async storage(member: MemberAddress, deadlineMs: number): Promise<MemberStorage> {
    const [status, metrics] = await Promise.all([
      this.#call(member, "storage", deadlineMs, statusStorage),
      metricsStorage(this.#transport, member, deadlineMs),
    ]);
    return { ...status, ...metrics };
  }

  compact(member: MemberAddress, revision: bigint, deadlineMs: number): Promise<void> {
    return this.#call(member, "compact", deadlineMs, (client, options) => compact(client, revision, options));
  }

  defragment(member: MemberAddress, deadlineMs: number): Promise<void> {
    return this.#call(member, "defragment", deadlineMs, async (client, options) => {
      await client.maintenance.defragment(options);
    });
  }

  accounts(member: MemberAddress, deadlineMs: number): Promise<Accounts> {
    return this.#call(member, "accounts", deadlineMs, readAccounts);
  }

  changeAccounts(member: MemberAddress, change: AccountChange, deadlineMs: number): Promise<void> {
    return this.#call(member, change.kind, deadlineMs, (client, options) => changeAccounts(client, change, options));
  }

  /**
   * Asks whether authentication is on, and if so, for the list of roles: only a user with the role root may read that.
   * Up to etcd 3.6 only such a user may even ask whether authentication is on.
   */
  async authentication(member: MemberAddress, deadlineMs: number): Promise<Authentication> {
    try {
      const ask = this.#call(member, "authentication", deadlineMs, async (client, options) => {
        const { enabled: on } = await client.auth.authStatus(options);
        if (on) await client.auth.roleList(options);
        return { on };
      });
      return await ask;
    } catch (error) {
      if (error instanceof EtcdError && isDenial(error.detail)) return { on: true, denied: error.detail };
      throw error;
    }
  }

  /** See `probeMember`. */
  probe(member: MemberAddress, deadlineMs: number): Promise<"accepted" | "refused" | "unreachable"> {
    return probeMember(this.#transport, member, this.#port, deadlineMs);
  }

  identity(pod: PodAddress, deadlineMs: number): Promise<string> {
    return identity(this.#transport, pod, deadlineMs);
  }

  vitals(pod: PodAddress, deadlineMs: number): Promise<Vitals> {
    return vitals(this.#transport, pod, deadlineMs);
  }

  servedCertificate(
    pod: PodAddress,
    port: number,
    credentials: ClientCredentials | undefined,
    deadlineMs: number,
  ): Promise<string> {
    return servedCertificate(this.#transport, pod, port, credentials, deadlineMs);
  }

  #call<T>(
    member: MemberAddress,
    name: string,
    deadlineMs: number,
    run: (client: Etcd3, options: CallOptions) => Promise<T>,
  ): Promise<T> {
    return callMember(this.#transport, member, name, deadlineMs, this.#port, (client, deadline) =>
      this.#tokens.use(client, member, deadline, (options) => run(client, options)),
    );
  }
}

function hex(decimalId: string): string {
  return BigInt(decimalId).toString(16);
}

function decimal(hexId: string): string {
  return BigInt(`0x${hexId}`).toString();
}
