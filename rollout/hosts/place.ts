import { type CodedProblem, codedProblem, type EtcdSpec } from "../../config";
import { bootstrapIn, closedMembers } from "../../manifests";
import type { HostFacts } from "../ports";

/** Without a state, only the hosts know the keys that cannot change. */
export function placeProblems({ name, hosts }: EtcdSpec, facts: HostFacts[]): CodedProblem[] {
  const { members, dataDir, configDir, service } = hosts!;
  const found = new Map<string, CodedProblem>();
  for (const [i, { place, bootstrap }] of facts.entries()) {
    const keys: [key: string, wanted: string, live: string | undefined][] = [
      ["name", name, place.name],
      ["dataDir", dataDir, place.dataDir],
      ["configDir", configDir, place.configDir],
      ["service", service, place.service],
      ["hosts", members.map((each) => each.name).join(", "), closedMembers(bootstrapIn(bootstrap))?.join(", ")],
      [`hosts[${i}].name`, members[i]!.name, place.member],
      [`hosts[${i}].address`, members[i]!.address, place.address],
    ];
    // Members that have never started may get other names and addresses, but not a second set of files.
    const fixed = facts.some(({ hasData }) => hasData) ? keys : keys.slice(1, 4);
    for (const [key, wanted, live = wanted] of fixed) {
      const rule = "cannot be changed once the cluster is installed";
      if (live !== wanted)
        found.set(key, codedProblem("ETCD_HOST_MISMATCH", key, wanted, rule, `Set it to what the hosts have: ${live}`));
    }
  }
  return [...found.values()];
}
