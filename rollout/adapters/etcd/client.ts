import { AsyncLocalStorage } from "node:async_hooks";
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

/** The policies within which a call runs. Calls side by side do not see each other. */
const running = new AsyncLocalStorage<object[]>();

/**
 * Replaces the client library's retry policies: runs every call once and passes on its result. The library's policies
 * would repeat calls past their deadline, and fail calls without asking the member (`circuit breaker is open`). The
 * library itself also repeats a call after etcd refused its token, forever: the nested call fails here.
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

/** How long after the deadline gRPC may still report it, before the call fails anyway. */
const graceMs = 500;

export interface MemberCall<T> {
  /** For errors. */
  name: string;
  deadlineMs: number;
  run(client: Etcd3, deadline: number): Promise<T>;
}

/**
 * One connection to a member. It is never opened again: gRPC would wait before it reconnects to a restarted member.
 *
 * gRPC dials a tunnel, not the member: closing a gRPC client does not end a connection that hangs in its TLS handshake, and
 * gRPC would hide why a pod cannot be reached.
 */
export class Channel {
  /** Whether a call on it has ended. */
  wasUsed = false;
  /** When a call on it has last succeeded, by `performance.now()`. */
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
    // The transport gives up first, because it knows the reason.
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

  /** Calls that run end first. */
  close(): void {
    this.#isClosing = true;
    if (this.#calls > 0) return;
    this.#client?.close();
    this.#tunnel?.close();
  }
}

/** The library takes a fifth of a second to load, and Pulumi waits for the first check, which does not need it. */
function newClient(options: IOptions): Etcd3 {
  return new (require("etcd3") as typeof import("etcd3")).Etcd3(options);
}

function clientOptions({ path }: Tunnel, member: MemberAddress): IOptions {
  const { scheme, credentials } = member;
  return {
    hosts: `${scheme}://unix:${path}`,
    grpcOptions: {
      ...(scheme === "https" && credentials && securedBy(credentials)),
      // The client dials a socket, but the certificate has the member's name.
      "grpc.ssl_target_name_override": member.host,
      "grpc.default_authority": member.host,
      // Never send calls to members through the proxy of the environment.
      "grpc.enable_http_proxy": 0,
      "grpc.enable_retries": 0,
      "grpc.service_config_disable_resolution": 1,
    },
    faultHandling: { host: runOnce, global: runOnce() },
  };
}

/** etcd3 takes no TLS settings but the three files, so its credentials are replaced where gRPC makes the channel. */
function securedBy(credentials: ClientCredentials): Pick<ClientOptions, "channelFactoryOverride"> {
  const grpc = grpcOfEtcd3();
  // Services share a connection only if they have the same context.
  const secure = grpc.credentials.createFromSecureContext(clientContext(credentials));
  return { channelFactoryOverride: (address, _, options) => new grpc.Channel(address, secure, options) };
}

/** gRPC's status. etcd3 keeps it only in the message: `14 UNAVAILABLE: ...`. */
function grpcStatus(error: Error): { code: string; detail: string } {
  const match = /(?:^|: )\d+ ([A-Z_]+): (.*)$/s.exec(error.message);
  return match ? { code: match[1]!, detail: match[2]! } : { code: codeOf(error), detail: error.message };
}

function codeOf(error: Error): string {
  return error instanceof DeadlineError ? "DEADLINE_EXCEEDED" : "UNKNOWN";
}

class DeadlineError extends Error {}
