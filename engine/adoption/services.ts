import type { EtcdSpec, HostsSpec } from "../../config";
import type { AdoptionProblem, FoundHost } from "../ports";
import { mismatch } from "./difference";

const CONTAINERS =
  "etcd in a container cannot be adopted: create a new cluster, and restore a snapshot into it (docs/hosts-adoption.md)";

/** The names that `service` accepts. */
const PLAIN_NAME = /^\w[\w-]{0,63}$/;

/** The hosts on which the configured service runs no etcd. */
export function serviceProblems({ hosts }: EtcdSpec, found: FoundHost[]): AdoptionProblem[] {
  const { service, members } = hosts!;
  const names = new Set(found.map(({ services = [] }) => services.join(" ")));
  const [common = ""] = names.size === 1 ? names : [];
  if (PLAIN_NAME.test(common)) {
    const rule = `no host has this service, but each runs etcd as ${common}`;
    return [{ ...mismatch("service", service, rule, `Set it to ${common}`), edits: [[["service"], common]] }];
  }
  return found.flatMap((host, ordinal) =>
    host.etcd || host.isOwn ? [] : [problemOf(hosts!, members[ordinal]!.name, host)],
  );
}

function problemOf({ service }: HostsSpec, name: string, { other, services = [] }: FoundHost): AdoptionProblem {
  if (other)
    return mismatch("adopt", true, `the service ${service} on ${name} runs ${other} instead of etcd`, CONTAINERS);
  const rule = `${name} runs no etcd as the service ${service}`;
  if (services.length === 0)
    return mismatch("adopt", true, rule, `Start it. To create a new cluster, leave adopt out. ${CONTAINERS}`);
  const old = services.length === 1 ? services[0] : "OLD";
  const rename = `\`systemctl cat ${old} >/etc/systemd/system/${service}.service && systemctl daemon-reload && systemctl disable --now ${old} && systemctl start ${service} && systemctl enable ${service}\``;
  const fix = `No block can fix this. If all hosts have the same unit, set service to it. Otherwise rename the unit, on one host at a time: ${rename}. If the unit has specifiers such as %i, write their values into it first`;
  return mismatch("service", service, `${rule}, but as ${services.join(" and ")}`, fix);
}
