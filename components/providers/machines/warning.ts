import { hostNames, keyName } from "../../../config";
import { partsOf } from "../../state/machines";
import { canSpareOne, type GuardedInputs } from "./inputs";

const ROLL_OUT = "docs/hosts.md (Roll out a new image)";

/**
 * A warning for a preview that may replace the machines of running members. Pulumi does not consult this provider
 * before it creates a replacement, and the preview does not know where the members would go.
 */
export function replacementWarning({ spec }: GuardedInputs, { machines = [] }: GuardedInputs): string | undefined {
  const runs = (name: string): boolean => hostNames(spec).includes(name);
  const affected = machines.filter(({ fate, hosts }) => fate && (hosts.length === 0 || hosts.some(runs)));
  const names = affected.flatMap(({ urn, hosts }) => (hosts.length > 0 ? hosts.filter(runs) : partsOf(urn).name));
  const all = [...new Set(names)];
  if (all.length === 0) return undefined;
  const cause = affected.some(({ fate }) => fate === "replaced")
    ? "this update creates or replaces"
    : "the new addresses are not known, and this update may replace";
  const resources = affected.map(({ urn }) => partsOf(urn).name).join(", ");
  const start = `${keyName("hosts")}: ${cause} ${resources}. A new machine has no data, and Pulumi deletes the previous one`;
  if (all.length === 1 && canSpareOne(spec))
    return `${start}. Name its member in ${keyName("rollout.replace")}, with a new value, so that it copies the data from the other members. See ${ROLL_OUT}`;
  const fix = canSpareOne(spec) ? "replace" : "add hosts until there are three, and then replace";
  return `${start}: THE CLUSTER'S DATA IS AT STAKE. If machines are replaced, do not run this update. Revert the change, and ${fix} one machine per update. See ${ROLL_OUT}`;
}
