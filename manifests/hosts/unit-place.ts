import type { HostSpec, Scheme } from "../../config";
import { flagsIn } from "./unit";

/** The values of the immutable keys, parsed from a unit file. A field is undefined if the file lacks it. */
export interface UnitPlace {
  name?: string | undefined;
  member?: string | undefined;
  address?: string | undefined;
  dataDir?: string | undefined;
  configDir?: string | undefined;
  service?: string | undefined;
  /** Not immutable. */
  user?: string | undefined;
  /** The scheme that the member serves to its peers. */
  scheme?: Scheme | undefined;
}

export function placeIn(unit: string): UnitPlace {
  const find = (pattern: RegExp): string | undefined => pattern.exec(unit)?.[1];
  return {
    name: find(/^Description=etcd member .+ of (\S+)$/m),
    member: flagsIn(unit).name,
    address: find(/--initial-advertise-peer-urls=https?:\/\/\[?([^\s\]]+)\]?:\d+/),
    dataDir: find(/^ *--data-dir=(\S+)/m),
    configDir: find(/^EnvironmentFile=(\S+)\/pulumi-etcd\/bootstrap.env$/m),
    service: find(/^SyslogIdentifier=(\S+)$/m),
    user: find(/^User=(\S+)$/m),
    scheme: find(/--initial-advertise-peer-urls=(https?):/) as Scheme | undefined,
  };
}

/** The addresses on which the member of a unit file listens. Empty unless this package has written the file. */
export function listenersIn(unit: string): Partial<Pick<HostSpec, "listenAddress" | "clientListenAddresses">> {
  if (placeIn(unit).configDir === undefined) return {};
  const [peers = [], clients = []] = ["listen-peer-urls", "listen-client-urls"].map((flag) =>
    [...(flagsIn(unit)[flag] ?? "").matchAll(/\/\/\[?([\d.a-f:]+?)\]?:\d+(?=,|$)/g)].map(([, address]) => address!),
  );
  return peers[0] && clients[0] ? { listenAddress: peers[0], clientListenAddresses: [clients[0]] } : {};
}
