import type { EtcdSpec, HostsAccess } from "../../../config";
import type { HostsPorts } from "../../ports";
import { EtcdAdapter, nodeTls } from "../etcd";
import type { Memory } from "../memory";
import { SystemClock } from "../system-clock";
import { HostsAdapter } from "./hosts";

/**
 * The engine's ports for the hosts of a spec. `close` closes the SSH connections. With `memory`, use them only for
 * reads.
 */
export function openHosts(
  spec: EtcdSpec,
  access: HostsAccess,
  memory?: Memory,
  rootPassword?: string,
): Omit<HostsPorts, "report"> & { close: () => Promise<void> } {
  const hosts = new HostsAdapter(spec, access, memory);
  const etcd = new EtcdAdapter(hosts.transport());
  return {
    ...hosts.ports,
    etcd: memory ? etcd.remembering(memory) : etcd,
    tls: nodeTls,
    ...(rootPassword !== undefined && { root: { name: "root", password: rootPassword } }),
    clock: new SystemClock(
      () => hosts.serverTime,
      () => memory?.forget(),
    ),
    close: () => hosts.close(),
  };
}
