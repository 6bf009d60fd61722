import type { CodedProblem, EtcdSpec } from "../../config";
import { serviceProblems } from "../adoption";
import { dependentProblem } from "../members";
import type { FoundHost, HostsPort } from "../ports";

/**
 * The units that would stop with the members that are not adopted yet. They are named along with the other problems, because
 * the remedies of those restart members, or rename their units.
 */
export async function adoptedDependents(hosts: HostsPort, spec: EtcdSpec, found: FoundHost[]): Promise<CodedProblem[]> {
  // The block sets `service` first.
  if (serviceProblems(spec, found).some(({ edits }) => edits)) return [];
  const { service, members } = spec.hosts!;
  const asked = found.flatMap(({ isOwn, services = [service] }, ordinal) =>
    (isOwn ? [] : services).map(async (current) => {
      const { name } = members[ordinal]!;
      return (await hosts.dependents(name, current)).map((each) => dependentProblem(name, service, each));
    }),
  );
  return (await Promise.all(asked)).flat();
}
