import { createHash } from "node:crypto";
import type { MemberAddress } from "../../ports";
import type { Transport } from "../transport";
import { Channel, type MemberCall } from "./client";
import { EtcdError } from "./error";

/** Only a handshake shows that a member still accepts its certificates, so a connection is not kept for longer. */
const KEPT_MS = 20_000;

/** The codes of calls that have got no answer. */
const UNANSWERED = ["UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "INTERNAL", "UNKNOWN"];

/** The connections to the members: reads share one for each pod, and each change has its own. */
export class Channels {
  readonly #kept = new Map<string, Channel>();

  constructor(
    private readonly transport: Transport,
    private readonly port: number,
  ) {}

  /** For a call that must not be repeated, and so cannot risk a connection that has died unnoticed. */
  async once<T>(member: MemberAddress, call: MemberCall<T>): Promise<T> {
    const channel = new Channel(this.transport, member, this.port);
    return channel.call(call).finally(() => channel.close());
  }

  /** Without the pod's uid, a kept connection could answer for a pod that was replaced. */
  async read<T>(member: MemberAddress, call: MemberCall<T>, mayRepeat = true): Promise<T> {
    if (!member.uid) return this.once(member, call);
    const key = createHash("sha256")
      .update(JSON.stringify({ ...member, user: undefined }))
      .digest("hex");
    const found = this.#kept.get(key);
    const channel = found?.isUsable ? found : this.#open(key, member);
    const isOld = channel.wasUsed;
    try {
      return await channel.call(call);
    } catch (error) {
      if (!(error instanceof EtcdError) || !UNANSWERED.includes(error.code)) throw error;
      channel.close();
      // Only a new connection tells whether the member is to blame.
      if (isOld && mayRepeat) return this.read(member, call, false);
      throw error;
    }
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
