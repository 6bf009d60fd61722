import { createHash } from "node:crypto";
import type { CallOptions, Interceptor } from "@grpc/grpc-js";
import type { Etcd3 } from "etcd3";
import type { EtcdUser, MemberAddress } from "../../ports";
import { WRONG_PASSWORD } from "./error";
import { grpcOfEtcd3 } from "./grpc";

export const INVALID_TOKEN = "invalid auth token";

/**
 * etcd's errors for a token that has become invalid, or for a missing token: the member was restarted, the token
 * expired after five minutes, users or roles were changed, or authentication was enabled.
 */
const OUTDATED = [INVALID_TOKEN, "revision of auth store is old", "user name is empty"];

/** A call may time out this much before its deadline. */
const EARLY_MS = 100;

/**
 * Caches the tokens that members issue in exchange for a password.
 *
 * Issuing a token costs the member a tenth of a second of CPU time and a round of consensus, and the health check makes
 * several calls per second. There is one token per member, because a member accepts only tokens issued since it
 * started. An outdated token is replaced at most once per call.
 *
 * etcd prefers the token's user to the user that the client certificate names.
 *
 * The client library's own `auth` option does not work here: it requests the token over a separate connection, which
 * does not verify the member's name.
 */
export class Tokens {
  /** An empty token means that authentication is off. */
  readonly #known = new Map<string, string>();
  /** The keys whose passwords etcd has rejected, so that calls with `orCertificate` do not try them again. */
  readonly #rejected = new Set<string>();

  /** Runs a call as the user of the member address, or without a user if it has none. */
  async use<T>(
    client: Etcd3,
    { host, user }: Pick<MemberAddress, "host" | "user">,
    deadline: number,
    run: (options: CallOptions) => Promise<T>,
  ): Promise<T> {
    if (!user) return run({ deadline });
    const key = keyOf(host, user);
    const known = this.#known.get(key);
    if (known === undefined && user.orCertificate && this.#rejected.has(key)) return run({ deadline });
    if (known !== undefined) {
      try {
        return await run(withToken(known, deadline));
      } catch (error) {
        // A token contains a raft index. After a restore, the member waits for that index instead of rejecting the
        // token.
        if (Date.now() >= deadline - EARLY_MS) this.#known.delete(key);
        if (!OUTDATED.some((words) => (error as Error).message.includes(words))) throw error;
      }
    }
    this.#known.delete(key);
    const token = await authenticate(client, user, deadline).catch((error: Error) => {
      if (!user.orCertificate || !error.message.includes(WRONG_PASSWORD)) throw error;
      this.#rejected.add(key);
    });
    if (token === undefined) return run({ deadline });
    this.#known.set(key, token);
    return run(withToken(token, deadline));
  }
}

/**
 * The key contains password hashes rather than passwords, because long-lived keys may end up in a heap dump. A token
 * obtained with the previous password must not be reused for a user that has only the new one.
 */
function keyOf(host: string, { name, password, formerPassword = "" }: EtcdUser): string {
  const hashes = [password, formerPassword].map((text) => createHash("sha256").update(text).digest("hex"));
  return JSON.stringify([host, name, ...hashes]);
}

/** The token for a user; empty if authentication is off. */
async function authenticate(client: Etcd3, user: EtcdUser, deadline: number): Promise<string> {
  const { name, password, formerPassword } = user;
  try {
    return (await client.auth.authenticate({ name, password }, { deadline })).token;
  } catch (error) {
    const { message } = error as Error;
    if (message.includes("authentication is not enabled")) return "";
    if (formerPassword === undefined || !message.includes(WRONG_PASSWORD)) throw error;
    return authenticate(client, { name, password: formerPassword }, deadline);
  }
}

function withToken(token: string, deadline: number): CallOptions {
  if (token === "") return { deadline };
  const { InterceptingCall } = grpcOfEtcd3();
  const bearer: Interceptor = (options, next) =>
    new InterceptingCall(next(options), {
      start: (metadata, listener, start) => {
        metadata.set("token", token);
        start(metadata, listener);
      },
    });
  return { deadline, interceptors: [bearer] };
}
