import { isIP } from "node:net";
import { kubernetesFindings, reservedPodFields } from "../kubernetes";
import { memberHost } from "../names";
import { type ConfigProblem, problem, withoutContents } from "../problems";
import { keyName } from "../terms";
import type { EtcdSpec } from "../types";

const PATH = "pod.spec";
const IF_NEWER = "If your Kubernetes is newer and accepts it, ignore this warning: the value is passed on";

/** The fields that have extra rules here, checked after schema validation. */
interface Judged {
  dnsPolicy?: string;
  dnsConfig?: { nameservers?: string[] };
  hostAliases?: { ip: string }[];
  hostNetwork?: boolean;
  os?: { name: string };
  setHostnameAsFQDN?: boolean;
}

export function podSpecProblems(spec: EtcdSpec): ConfigProblem[] {
  const fields = spec.pod?.spec;
  if (!fields) return [];
  const reserved = Object.entries(reservedPodFields())
    .filter(([name]) => name in fields)
    .map(([name, { rule, fix }]) => problem(`${PATH}.${name}`, fields[name], rule, fix));
  const others = Object.fromEntries(
    Object.entries(fields).filter(([name]) => !Object.hasOwn(reservedPodFields(), name)),
  );
  const unfit = kubernetesFindings("PodSpec", others, PATH, IF_NEWER).flatMap(({ found, mayBeNewer }) =>
    mayBeNewer ? [] : [found],
  );
  const harmful = unfit.length > 0 ? [] : [...nameProblems(fields), ...hostProblems(fields, spec)];
  return [...reserved, ...unfit, ...harmful].map(withoutContents);
}

/**
 * Fields unknown to the schema are left to the API server, so that a newer Kubernetes works without a package upgrade.
 */
export function podSpecWarnings({ pod }: EtcdSpec): ConfigProblem[] {
  return kubernetesFindings("PodSpec", pod?.spec, PATH, IF_NEWER).map(({ found }) => found);
}

function* nameProblems({
  dnsPolicy,
  dnsConfig: { nameservers = [] } = {},
  hostAliases = [],
}: Judged): Iterable<ConfigProblem> {
  if (dnsPolicy === "Default" || (dnsPolicy === "None" && nameservers.length === 0)) {
    const rule = "would leave the members without the cluster's DNS, through which they find each other";
    const fix =
      "Remove it, or write `None` and list a server that resolves the cluster's names in dnsConfig.nameservers";
    yield problem(`${PATH}.dnsPolicy`, dnsPolicy, rule, fix);
  }
  const addresses = [
    ...nameservers.map((ip, index) => ({ ip, path: `dnsConfig.nameservers[${index}]` })),
    ...hostAliases.map(({ ip }, index) => ({ ip, path: `hostAliases[${index}].ip` })),
  ];
  for (const { ip, path } of addresses)
    if (!isIP(ip)) yield problem(`${PATH}.${path}`, ip, "must be an IP address", "Write one such as `192.0.2.10`");
}

function* hostProblems({ hostNetwork, os, setHostnameAsFQDN }: Judged, spec: EtcdSpec): Iterable<ConfigProblem> {
  if (hostNetwork) {
    const rule = "must be false, because members and the pods that test volumes and snapshots listen on the same ports";
    yield problem(
      `${PATH}.hostNetwork`,
      true,
      rule,
      `To reach the members from outside, set ${keyName("service.type")}`,
    );
  }
  if (os && os.name !== "linux")
    yield problem(`${PATH}.os.name`, os.name, "must be linux, because members run only on Linux", "Write `linux`");
  const host = memberHost(spec, spec.replicas - 1);
  if (setHostnameAsFQDN && host.length > 64) {
    const rule = `would keep the pods from starting, because a hostname can have at most 64 characters, and ${host} has ${host.length}`;
    yield problem(`${PATH}.setHostnameAsFQDN`, true, rule, "Remove it");
  }
}
