import type { HostSpec, HostsSpec } from "../../config";
import { readerFlags } from "../stopped-volume";
import { type TrialPlace, trialFlags } from "../trial";
import { type HostFile, layoutOf, metricsAddress, rootFile } from "./layout";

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

/** The trial's unit file, and the CA of its only client. */
export function trialFiles(hosts: HostsSpec, place: TrialPlace, clientCa: string): HostFile[] {
  return [rootFile(place.caFile, clientCa), trialUnit(hosts, trialFlags(place))];
}

/** A reader takes the place of the trial, and runs on the data of the host's stopped member. */
export function readerUnit(hosts: HostsSpec, host: HostSpec): HostFile {
  const place = { dataDir: hosts.dataDir, address: metricsAddress(host), portOffset: TRIAL_PORT_OFFSET };
  const sockets = `${hosts.service}-trial`;
  const settings = [`RuntimeDirectory=${sockets}`, "RuntimeDirectoryMode=0700", `WorkingDirectory=/run/${sockets}`];
  return trialUnit(hosts, readerFlags(host.name, place), settings);
}

/** The unit is not restarted after a failure or at boot. */
function trialUnit(hosts: HostsSpec, flags: string[], settings: string[] = []): HostFile {
  const unit = [
    "[Unit]",
    `Description=trial of data for ${hosts.service}.service`,
    "[Service]",
    `User=${hosts.user}`,
    // A stack trace would push the panic message out of the log excerpt.
    "Environment=GOTRACEBACK=none",
    `ExecStart=${[hosts.binary, ...flags].join(" ")}`,
    "NoNewPrivileges=true",
    ...settings,
  ];
  return rootFile(`/etc/systemd/system/${trialService(hosts)}`, unit.join("\n"));
}
