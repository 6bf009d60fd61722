import { hash } from "node:crypto";
import type { MemberAddress } from "../../ports";
import type { Transport } from "../transport";
import { Channel, type MemberCall } from "./client";
import { EtcdError } from "./error";
import { connected } from "./raw-call";

/** Only a new handshake shows that a member still accepts the certificates, so limit how long a connection is reused. */
const KEPT_MS = 20_000;

/** How long before that its successor is opened. */
const RENEWAL_MS = 3000;

/** Longer than a restart usually takes, and short enough that a successor without calls is not renewed in turn. */
const IN_USE_MS = 12_000;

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
    this.#keep(key, member, channel, performance.now());
    return channel;
  }

  #keep(key: string, member: MemberAddress, channel: Channel, openedAt: number): void {
    this.#kept.set(key, channel);
    const after = (ms: number, then: () => void): void =>
      void setTimeout(then, openedAt + ms - performance.now()).unref();
    after(KEPT_MS - RENEWAL_MS, () => void this.#renew(key, member, channel));
    after(KEPT_MS, () => {
      if (this.#kept.get(key) === channel) this.#kept.delete(key);
      channel.close();
    });
  }

  /** Opens the successor of a connection that is in use, so that no call has to wait for the handshakes. */
  async #renew(key: string, member: MemberAddress, old: Channel): Promise<void> {
    const openedAt = performance.now();
    const isCurrent = (): boolean => this.#kept.get(key) === old && old.isUsable;
    if (!isCurrent() || openedAt - old.answeredAt > IN_USE_MS) return;
    const next = new Channel(this.transport, member, this.port);
    const isOpen = await next.call({ name: "connect", deadlineMs: RENEWAL_MS, run: connected }).then(
      () => true,
      () => false,
    );
    // If the old connection has ended, the new one may have reached another pod of the same name.
    if (isOpen && isCurrent()) this.#keep(key, member, next, openedAt);
    else next.close();
  }
}

function keyOf(member: MemberAddress): string {
  return hash("sha256", JSON.stringify({ ...member, user: undefined }));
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
