import type { HostSpec, HostsSpec } from "../../config";
import { type TrialPlace, trialFlags } from "../trial";
import { type HostFile, layoutOf, metricsAddress } from "./layout";

/** The etcd of a trial runs next to the member, on loopback. */
export const TRIAL_PORT_OFFSET = 10;

export function trialService({ service }: HostsSpec): string {
  return `${service}-trial.service`;
}

/** `copy`: name of the folder with the data. */
export function trialPlace(hosts: HostsSpec, host: HostSpec, copy: string): TrialPlace {
  const { staging, state } = layoutOf(hosts);
  const address = metricsAddress(host);
  return {
    dataDir: `${staging}/${copy}`,
    caFile: `${state}/trial-ca.crt`,
    address,
    portOffset: TRIAL_PORT_OFFSET,
  };
}

/** The service of a trial, and the CA of its only client. It is not started again, neither after an error nor at boot. */
export function trialFiles(hosts: HostsSpec, place: TrialPlace, clientCa: string): HostFile[] {
  const own = { mode: "0644", owner: "root:root" };
  const unit = [
    "[Unit]",
    `Description=trial of data for ${hosts.service}.service`,
    "[Service]",
    `User=${hosts.user}`,
    // The stack of a panic would displace its reason.
    "Environment=GOTRACEBACK=none",
    `ExecStart=${[hosts.binary, ...trialFlags(place)].join(" ")}`,
    "NoNewPrivileges=true",
  ];
  return [
    { path: place.caFile, ...own, content: clientCa },
    { path: `/etc/systemd/system/${trialService(hosts)}`, ...own, content: unit.join("\n") },
  ];
}
