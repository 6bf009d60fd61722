import type { Machine } from "../../systemd/machine";
import type { Installation } from "./installation";

export const LOOPBACK = "127.0.0.1";

/** Every machine has all of these, used or not, so that a port that opens on another address is noticed. */
export function addressesOf({ name, address }: Machine) {
  const last = Number(address.split(".")[3]);
  return {
    main: address,
    second: `10.213.0.${last + 100}`,
    /** The tests have no route to this network. */
    hidden: `10.214.0.${last}`,
    dns: `${name}.shop.test`,
    hiddenDns: `${name}.peers.shop.test`,
  };
}

/** For machines that are off. */
export function connect(machines: Machine[]): void {
  const names = machines.map(addressesOf).map((each) => `${each.main} ${each.dns}\n${each.hidden} ${each.hiddenDns}\n`);
  for (const machine of machines) {
    const { main, second, hidden } = addressesOf(machine);
    // With /32, connections never come from the second address.
    const addresses = [`${main}/24`, `${second}/32`, `${hidden}/24`].map((each) => `Address=${each}\n`);
    machine.write("/etc/systemd/network/10-host0.network", `[Match]\nName=host0\n[Network]\n${addresses.join("")}`);
    machine.write("/etc/hosts", `${LOOPBACK} localhost\n127.0.1.1 ${machine.name}\n${names.join("")}`);
  }
}

function memberName({ names }: Installation, machine: Machine, index: number): string {
  const number = names === "Etcd-N" ? "ABC"[index]! : String(index + 1);
  return names.replace("N", number).replace("IP", machine.address);
}

function peerUrls({ peers, usesDns, tls }: Installation, machine: Machine) {
  const { main, dns, hidden, hiddenDns } = addressesOf(machine);
  const [address, name] = {
    "the host's address": [main, dns],
    "a private network": [hidden, hiddenDns],
    loopback: [LOOPBACK, "localhost"],
  }[peers];
  const url = (host?: string) => `${tls?.coversPeers ? "https" : "http"}://${host}:2380`;
  return { listened: url(address), advertised: url(usesDns ? name : address) };
}

/** The flags with a member's name and URLs. */
export function networkFlags(installation: Installation, machines: Machine[], index: number): Record<string, string> {
  const { clients, usesDns, loopback, metrics, tls } = installation;
  const machine = machines[index]!;
  const { main, second, dns } = addressesOf(machine);
  const url = (host: string) => `${tls ? "https" : "http"}://${host}:2379`;
  const listened = { "the host's address": [main], "all addresses": ["0.0.0.0"], "two addresses": [main, second] };
  const local = { none: [], "the same scheme": [url(LOOPBACK)], plaintext: [`http://${LOOPBACK}:2379`] };
  const members = machines.map(
    (each, at) => `${memberName(installation, each, at)}=${peerUrls(installation, each).advertised}`,
  );
  return {
    name: memberName(installation, machine, index),
    "listen-client-urls": [...listened[clients].map(url), ...local[loopback]].join(),
    "advertise-client-urls": url(usesDns ? dns : main),
    "listen-peer-urls": peerUrls(installation, machine).listened,
    "initial-advertise-peer-urls": peerUrls(installation, machine).advertised,
    "initial-cluster": members.join(),
    "initial-cluster-token": "installed",
    ...(metrics && { "listen-metrics-urls": `http://${metrics}:2381` }),
  };
}
