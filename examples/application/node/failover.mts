/** Lets etcd3 leave a member that is cut off from its peers, or whose node is down. */
import { isIP } from "node:net";
import { checkServerIdentity, createSecureContext, type SecureContextOptions } from "node:tls";
import {
  Channel,
  ChannelCredentials,
  type ChannelOptions,
  type ClientOptions,
  connectivityState,
  status,
} from "@grpc/grpc-js";

/** A Service also leads to a dead node until Kubernetes notices that, and gRPC would wait there for minutes. */
const CONNECT_MS = 2000;

const CHANNEL_OPTIONS: ClientOptions = {
  "grpc.keepalive_time_ms": 10_000,
  "grpc.keepalive_timeout_ms": 5000,
  // Otherwise a new channel would share the connection of the old one.
  "grpc.use_local_subchannel_pool": 1,
  // Ends the connection of a client that was closed.
  "grpc.client_idle_timeout_ms": 60_000,
};

/**
 * The channel for all calls to one host. etcd3 opens another after every failed call, so calls that fail late would replace a
 * channel that works. Here only the first failure on a channel counts.
 */
class SharedChannel {
  readonly #open: () => Channel;
  #current: Channel;
  #connecting: NodeJS.Timeout | undefined;

  constructor(open: () => Channel) {
    this.#open = open;
    this.#current = open();
  }

  take(): Channel {
    const channel = this.#current;
    const isReady = (): boolean => channel.getConnectivityState(false) === connectivityState.READY;
    if (!this.#connecting && !isReady()) {
      this.#connecting = setTimeout(() => {
        this.#connecting = undefined;
        if (!isReady()) this.replace(channel);
      }, CONNECT_MS).unref();
    }
    return channel;
  }

  /** Calls that still wait for the old channel's connection fail at once, and can be repeated. */
  replace(failed: Channel): void {
    if (failed !== this.#current) return;
    clearTimeout(this.#connecting);
    this.#connecting = undefined;
    this.#current = this.#open();
    failed.close();
  }
}

/**
 * Opens channels with these files. With etcd3's own option `credentials`, ca.crt would need a root, and the host could not be
 * an IP address. Here an intermediate CA is enough, as it is for etcd.
 */
function securedBy(tls: SecureContextOptions): (address: string, options: ChannelOptions) => Channel {
  const context = createSecureContext({ ...tls, allowPartialTrustChain: true });
  return (address, options) => {
    const host = new URL(`https://${address}`).hostname.replace(/^\[|\]$/g, "");
    const credentials = ChannelCredentials.createFromSecureContext(context, {
      checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
    });
    // gRPC sends the host as the TLS server name, and Node refuses an IP address there.
    const name = isIP(host) ? { "grpc.ssl_target_name_override": "localhost" } : {};
    return new Channel(address, credentials, { ...options, ...name });
  };
}

/** The `grpcOptions` of one Etcd3. `tls` takes the place of the `credentials` in its own options. */
export function failover(tls?: SecureContextOptions): ClientOptions {
  const secured = tls && securedBy(tls);
  const shared = new Map<string, SharedChannel>();
  return {
    ...CHANNEL_OPTIONS,
    channelFactoryOverride(address, given, options) {
      const open = (): Channel => secured?.(address, options) ?? new Channel(address, given, options);
      // This one never connects, so etcd3 may close it whenever it likes.
      const unused = open();
      if (!shared.has(unused.getTarget())) shared.set(unused.getTarget(), new SharedChannel(open));
      return unused;
    },
    callInvocationTransformer(properties) {
      const host = shared.get(properties.channel.getTarget())!;
      const channel = host.take();
      // A member without a leader then refuses the call, or ends the stream.
      properties.metadata.set("hasleader", "true");
      properties.call.prependOnceListener("status", ({ code }: { code: status }) => {
        if (code === status.UNAVAILABLE || code === status.DEADLINE_EXCEEDED) host.replace(channel);
      });
      return { ...properties, channel };
    },
  };
}
