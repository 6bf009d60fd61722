import { type CodedProblem, codedProblem, type HostSpec } from "../../../config";
import { type Cluster, type HostsCluster, isOnHosts, refuse } from "../../cluster";
import { type DependentUnit, type HostsPort, tolerate } from "../../ports";
import type { Target } from "./reasons";

/*
 * systemd stops the units that require a member's unit along with it. A job that ignores requirements would not be enough:
 * units with `BindsTo=` stop anyway, and each automatic restart of a failing member restarts the others. So no member
 * stops while such a unit runs.
 */

/** `service`: the name under which the member runs afterwards. */
export function dependentProblem(host: string, service: string, dependent: DependentUnit): CodedProblem {
  const { unit, setting, on, file, running } = dependent;
  const cause = `${unit} has ${setting}=${on}${file ? ` (${file})` : ""}`;
  const rule = `systemd would stop ${running.join(", ")} along with etcd, because ${cause}`;
  const fix = `${edit(dependent, `${service}.service`)}, and run \`systemctl daemon-reload\`. That stops nothing. See docs/hosts.md (Services that depend on etcd)`;
  return codedProblem("ETCD_RESTART_BLOCKED", `hosts[${host}]`, undefined, rule, fix);
}

/** A drop-in cannot remove a dependency, and a package's upgrade would undo an edit of its file. */
function edit({ unit, setting, on, file, isLink }: DependentUnit, wanted: string): string {
  const change = `remove ${on} from ${setting}=, add the line Wants=${wanted} below it`;
  if (file === undefined) return `Find that dependency with \`systemctl cat ${unit} ${on}\`, ${change}`;
  if (isLink) return `Delete that link, run \`systemctl add-wants ${unit} ${wanted}\``;
  const copy = file.replace(/^(\/usr(\/local)?)?\/lib\//, "/etc/");
  return copy === file ? `In that file, ${change}` : `Copy that file to ${copy}. In the copy, ${change}`;
}

/** The running units that would stop with the members on these hosts. */
export async function dependentProblems(hosts: HostsPort, service: string, names: string[]): Promise<CodedProblem[]> {
  const found = names.map(async (name) =>
    (await hosts.dependents(name)).map((each) => dependentProblem(name, service, each)),
  );
  return (await Promise.all(found)).flat();
}

/** The same for a machine that was removed from the config. Nothing is stopped on one that does not answer. */
export async function droppedDependentProblems(
  { ports, spec }: HostsCluster,
  host: HostSpec,
  owner: string,
): Promise<CodedProblem[]> {
  const found = await ports.hosts.previousDependents(host, owner).catch(tolerate("no-answer", "other"));
  return (found ?? []).map((each) => dependentProblem(`${host.name} at ${host.address}`, spec.hosts!.service, each));
}

/** Throws `Refusal` if the stop would reach another running unit. */
export async function refuseDependents(cluster: Cluster, target: Target): Promise<void> {
  if (!isOnHosts(cluster)) return;
  const [{ hosts }, { service }] = [cluster.ports, cluster.spec.hosts!];
  if ("pod" in target) refuse(await dependentProblems(hosts, service, [target.pod.name]));
  if ("units" in target) refuse(await dependentProblems(hosts, service, target.units));
  if ("dropped" in target) refuse(await droppedDependentProblems(cluster, target.dropped, target.owner));
}
