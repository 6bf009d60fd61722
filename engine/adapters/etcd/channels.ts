import { createHash } from "node:crypto";
import type { MemberAddress } from "../../ports";
import type { Transport } from "../transport";
import { Channel, type MemberCall } from "./client";
import { EtcdError } from "./error";

/** Only a new handshake shows that a member still accepts the certificates, so limit how long a connection is reused. */
const KEPT_MS = 20_000;

/** The status codes of calls that got no response. */
const UNANSWERED = ["UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "INTERNAL", "UNKNOWN"];

/** A connection that responded this recently is as likely to work as a new one. */
const ALIVE_MS = 2000;

/** The connections to the members: one for each pod. */
export class Channels {
  readonly #kept = new Map<string, Channel>();

  constructor(
    private readonly transport: Transport,
    private readonly port: number,
  ) {}

  /** For a call that must not be retried, and so cannot risk a connection that has died unnoticed. */
  async once<T>(member: MemberAddress, call: MemberCall<T>): Promise<T> {
    const kept = this.#kept.get(keyOf(member));
    if (kept?.isUsable && performance.now() - kept.answeredAt < ALIVE_MS) return closingIfSilent(kept, call);
    const channel = new Channel(this.transport, member, this.port);
    return channel.call(call).finally(() => channel.close());
  }

  /** Without the pod's uid, a reused connection could answer for a pod that has been replaced. */
  async read<T>(member: MemberAddress, call: MemberCall<T>, mayRepeat = true): Promise<T> {
    if (!member.uid) return this.once(member, call);
    const key = keyOf(member);
    const found = this.#kept.get(key);
    const channel = found?.isUsable ? found : this.#open(key, member);
    const isOld = channel.wasUsed;
    return closingIfSilent(channel, call).catch((error: Error) => {
      // Only a new connection shows whether the member is at fault.
      if (isUnanswered(error) && isOld && mayRepeat) return this.read(member, call, false);
      throw error;
    });
  }

  #open(key: string, member: MemberAddress): Channel {
    const channel = new Channel(this.transport, member, this.port);
    this.#kept.set(key, channel);
    setTimeout(() => {
      if (this.#kept.get(key) === channel) this.#kept.delete(key);
      channel.close();
    }, KEPT_MS).unref();
    return channel;
  }
}

function keyOf(member: MemberAddress): string {
  return createHash("sha256")
    .update(JSON.stringify({ ...member, user: undefined }))
    .digest("hex");
}

function isUnanswered(error: Error): boolean {
  return error instanceof EtcdError && UNANSWERED.includes(error.code);
}

function closingIfSilent<T>(channel: Channel, call: MemberCall<T>): Promise<T> {
  return channel.call(call).catch((error: Error) => {
    if (isUnanswered(error)) channel.close();
    throw error;
  });
}
