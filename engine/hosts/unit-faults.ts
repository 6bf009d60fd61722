import type { CodedProblem } from "../../config";
import { renderInstalled } from "../../manifests";
import { mismatch } from "../adoption";
import type { HostsCluster } from "../cluster";
import { dependentProblems } from "../members";
import type { HostFacts } from "../ports";

/** Why the units of this config would not run. Each host tries its own, without starting etcd. */
export async function unitProblems({ spec, ports }: HostsCluster): Promise<CodedProblem[]> {
  const { units } = renderInstalled(spec, undefined).spec.template;
  const found = spec.hosts!.members.map(async ({ name }) =>
    (await ports.hosts.unitFaults(name, units[name])).map(({ rule, fix }) =>
      mismatch(`hosts[${name}]`, undefined, `its member ${rule}`, fix),
    ),
  );
  return (await Promise.all(found)).flat();
}

/** Refuses to replace data that has a disk mounted in it, because the members would stop before that fails. */
export async function mountProblems({ spec, ports }: HostsCluster, facts: HostFacts[]): Promise<CodedProblem[]> {
  const { service } = spec.hosts!;
  const names = facts.flatMap(({ name, mounts = [] }) => (mounts.length > 0 ? [name] : []));
  // The remedy stops the member.
  return [...(await dependentProblems(ports.hosts, service, names)), ...mountRemedies(service, facts)];
}

function mountRemedies(service: string, facts: HostFacts[]): CodedProblem[] {
  return facts.flatMap(({ name, mounts = [] }) =>
    mounts.slice(0, 1).map((path) => {
      const rule = `has a file system mounted at ${path}, so its member's data cannot be replaced`;
      const move = `\`systemctl stop ${service} && cp -a ${path} ${path}.copy && umount ${path} && mv -T ${path}.copy ${path} && systemctl start ${service}\``;
      return mismatch(
        `hosts[${name}]`,
        undefined,
        rule,
        `On one host at a time, run ${move}, and remove the mount from /etc/fstab`,
      );
    }),
  );
}
