import { AsyncLocalStorage } from "node:async_hooks";
import { isIP } from "node:net";
import { checkServerIdentity } from "node:tls";
import type { ClientOptions } from "@grpc/grpc-js";
import type { Etcd3, IOptions } from "etcd3";
import type { ClientCredentials, MemberAddress } from "../../ports";
import type { Transport } from "../transport";
import { Tunnel } from "../tunnel";
import { within } from "../within";
import { EtcdError } from "./error";
import { grpcOfEtcd3 } from "./grpc";
import { clientContext } from "./secure-context";
import { INVALID_TOKEN } from "./tokens";

type FaultHandling = NonNullable<IOptions["faultHandling"]>;

/** The policies that the current call is running within. Concurrent calls do not see each other's. */
const running = new AsyncLocalStorage<object[]>();

/**
 * Replaces the client library's retry policies with one that runs each call once. The library's policies would retry
 * calls past their deadline, and fail calls without contacting the member (`circuit breaker is open`). The library also
 * retries a call forever if etcd rejects its token, so this policy fails such a nested call.
 */
function runOnce(): NonNullable<FaultHandling["global"]> {
  const policy = {};
  const execute = async (run: (context: { signal: AbortSignal }) => unknown) => {
    const around = running.getStore() ?? [];
    if (around.includes(policy)) throw new Error(`16 UNAUTHENTICATED: etcdserver: ${INVALID_TOKEN}`);
    return running.run([...around, policy], () => run({ signal: new AbortController().signal }));
  };
  return { execute } as unknown as NonNullable<FaultHandling["global"]>;
}

/** How long after the deadline to wait for gRPC to report the timeout, before failing the call anyway. */
const graceMs = 500;

export interface MemberCall<T> {
  /** For errors. */
  name: string;
  deadlineMs: number;
  run(client: Etcd3, deadline: number): Promise<T>;
}

/**
 * One connection to a member. It is never reopened, because gRPC would back off before reconnecting to a restarted
 * member.
 *
 * gRPC dials a tunnel rather than the member, for two reasons: closing a gRPC client does not end a connection that
 * hangs in its TLS handshake, and gRPC would hide why a pod is unreachable.
 */
export class Channel {
  /** Whether any call on this channel has finished. */
  wasUsed = false;
  /** When a call on this channel last succeeded, from `performance.now()`. */
  answeredAt = Number.NEGATIVE_INFINITY;
  #listening: Promise<Tunnel> | undefined;
  #tunnel: Tunnel | undefined;
  #client: Etcd3 | undefined;
  #calls = 0;
  #isClosing = false;

  constructor(
    private readonly transport: Transport,
    private readonly member: MemberAddress,
    private readonly port: number,
  ) {}

  get isUsable(): boolean {
    return !this.#isClosing && !this.#tunnel?.isSpent;
  }

  /** @throws EtcdError */
  async call<T>({ name, deadlineMs, run }: MemberCall<T>): Promise<T> {
    const { transport, member, port } = this;
    const deadline = Date.now() + deadlineMs;
    // Let the transport time out first, because it knows the reason.
    const connect = () => transport.connect(member, port, Math.max(1, deadline - Date.now() - 50));
    const attempt = async (): Promise<T> => {
      this.#listening ??= Tunnel.listen(connect);
      this.#tunnel = await this.#listening;
      this.#client ??= newClient(clientOptions(this.#tunnel, member));
      return run(this.#client, deadline);
    };
    this.#calls += 1;
    try {
      const answer = await within(deadlineMs + graceMs, attempt(), () => new DeadlineError("no answer in time"));
      this.answeredAt = performance.now();
      return answer;
    } catch (error) {
      const { code, detail } = grpcStatus(error as Error);
      const far = this.#tunnel?.farError;
      throw new EtcdError(
        { member: member.pod, call: name, code, detail: far?.message ?? detail, deadlineMs },
        { cause: far ?? error },
      );
    } finally {
      this.#calls -= 1;
      this.wasUsed = true;
      if (this.#isClosing) this.close();
    }
  }

  /** Lets calls in flight finish first. */
  close(): void {
    this.#isClosing = true;
    if (this.#calls > 0) return;
    this.#client?.close();
    this.#tunnel?.close();
  }
}

let loaded: typeof import("etcd3") | undefined;

/** The library takes a fifth of a second to load, and Pulumi waits for the first check, which does not need it. */
function newClient(options: IOptions): Etcd3 {
  loaded ??= require("etcd3") as typeof import("etcd3");
  return new loaded.Etcd3(options);
}

function clientOptions({ path }: Tunnel, member: MemberAddress): IOptions {
  const { scheme, credentials } = member;
  // gRPC sends this as the TLS server name, which must not be an address.
  const name = isIP(member.host) ? "localhost" : member.host;
  return {
    hosts: `${scheme}://unix:${path}`,
    grpcOptions: {
      ...(scheme === "https" && credentials && securedBy(credentials, member.host)),
      // The client dials a socket, but the certificate has the member's name.
      "grpc.ssl_target_name_override": name,
      "grpc.default_authority": name,
      // Never send calls to members through a proxy configured in the environment.
      "grpc.enable_http_proxy": 0,
      "grpc.enable_retries": 0,
      "grpc.service_config_disable_resolution": 1,
    },
    faultHandling: { host: runOnce, global: runOnce() },
  };
}

/** etcd3 accepts no TLS settings other than the three files, so replace its credentials where gRPC creates the channel. */
function securedBy(credentials: ClientCredentials, host: string): Pick<ClientOptions, "channelFactoryOverride"> {
  const grpc = grpcOfEtcd3();
  // gRPC services share a connection only if they have the same secure context.
  const secure = grpc.credentials.createFromSecureContext(clientContext(credentials), {
    checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
  });
  return { channelFactoryOverride: (address, _, options) => new grpc.Channel(address, secure, options) };
}

/** gRPC's status. etcd3 keeps it only in the message: `14 UNAVAILABLE: ...`. */
function grpcStatus(error: Error): { code: string; detail: string } {
  const match = /(?:^|: )\d+ ([A-Z_]+): (.*)$/s.exec(error.message);
  if (match) return { code: match[1]!, detail: match[2]! };
  return { code: error instanceof DeadlineError ? "DEADLINE_EXCEEDED" : "UNKNOWN", detail: error.message };
}

class DeadlineError extends Error {}
