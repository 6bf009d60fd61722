import type { HostsSpec } from "../../config";
import { foundingService } from "./founding";
import { layoutOf } from "./layout";
import { quote } from "./script";

/** One line for a root shell that removes a member's units and files. Its data is renamed and stays in the data directory. */
export function removalCommand(hosts: HostsSpec): string {
  const { unit, state, tls } = layoutOf(hosts);
  const [founding, member] = [foundingService(hosts), quote(`${hosts.dataDir}/member`)];
  const files = [unit, `/etc/systemd/system/${founding}`, state, tls].map(quote).join(" ");
  return [
    ...[founding, `${hosts.service}.service`].map((name) => `systemctl disable --now ${quote(name)} 2>/dev/null`),
    `rm -rf ${files}`,
    "systemctl daemon-reload",
    `[ ! -d ${member} ] || mv -T ${member} "$(mktemp -d ${member}.left.XXXXXX)"`,
  ].join("; ");
}
