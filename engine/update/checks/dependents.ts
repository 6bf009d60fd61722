import { classify, droppedHosts, type EtcdSpec, hostNames } from "../../../config";
import type { Planning } from "../../action";
import { refuse } from "../../cluster";
import { type HostsWork, withCas } from "../../hosts";
import { dependentProblems, droppedDependentProblems } from "../../members";
import type { PlanStep } from "../../plan";
import type { HostsPorts } from "../../ports";
import { certificatesOf } from "../../x509";

/** The steps that stop or replace the unit of one member. */
const ON_ONE: PlanStep["kind"][] = ["restart", "put-back", "install", "delete-volume", "add", "start"];

/** The steps that do so, or lead to steps that do so, for all members. */
const ON_ALL: PlanStep["kind"][] = ["stop", "write", "start-over", "discard", "further"];

/** Refuses a plan that would stop other units along with a member. */
export async function checkDependents({ cluster, parts, previous }: Planning<HostsPorts>, work: HostsWork) {
  const { ports, spec } = cluster;
  const steps = parts.flatMap((part) => part.steps ?? []);
  const stopsAll = steps.some(({ kind }) => ON_ALL.includes(kind)) || (work.isEarly && restartsForTls(previous, work));
  const stops = (name: string): boolean => steps.some(({ kind, member }) => ON_ONE.includes(kind) && member === name);
  const names = hostNames(spec).filter((name) => stopsAll || stops(name));
  const dropped = steps.some(({ kind }) => kind === "uninstall") ? droppedHosts(previous, spec) : [];
  const found = await Promise.all([
    dependentProblems(ports.hosts, spec.hosts!.service, names),
    ...dropped.map((host) => droppedDependentProblems(cluster, host, work.request.owner)),
  ]);
  refuse(found.flat());
}

/** A preview that does not know the new certificates has no restarts. It must not refuse a renewal, which needs none. */
function restartsForTls(previous: EtcdSpec | undefined, { request }: HostsWork): boolean {
  if (!previous) return false;
  const isCaNew = certificatesOf(request.ca ?? "").length === 0;
  if (isCaNew) return true;
  const { kind, templateChanged, caMayChange } = classify(previous, withCas(request).spec);
  return kind === "add" || templateChanged || caMayChange;
}
