import type { HostSpec, HostsSpec } from "../../config";
import { type TrialPlace, trialFlags } from "../trial";
import { type HostFile, layoutOf, metricsAddress } from "./layout";

/** The trial etcd runs next to the member, on loopback. */
export const TRIAL_PORT_OFFSET = 10;

export function trialService({ service }: HostsSpec): string {
  return `${service}-trial.service`;
}

/** `copy`: name of the directory with the data. */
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

/** The trial's unit file, and the CA of its only client. The unit is not restarted after a failure or at boot. */
export function trialFiles(hosts: HostsSpec, place: TrialPlace, clientCa: string): HostFile[] {
  const own = { mode: "0644", owner: "root:root" };
  const unit = [
    "[Unit]",
    `Description=trial of data for ${hosts.service}.service`,
    "[Service]",
    `User=${hosts.user}`,
    // A stack trace would push the panic message out of the log excerpt.
    "Environment=GOTRACEBACK=none",
    `ExecStart=${[hosts.binary, ...trialFlags(place)].join(" ")}`,
    "NoNewPrivileges=true",
  ];
  return [
    { path: place.caFile, ...own, content: clientCa },
    { path: `/etc/systemd/system/${trialService(hosts)}`, ...own, content: unit.join("\n") },
  ];
}
