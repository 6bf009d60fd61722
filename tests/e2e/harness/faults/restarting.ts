import { eventually } from "../eventually";
import type { Progress } from "../program/step-log";
import type { Scenario } from "../scenario";

/** The member whose restart has begun. */
export function restarting({ member, line }: Progress): string {
  if (member === undefined) throw new Error(`this step has no member: ${line}`);
  return member;
}

/** Deletes the new pod of the member that is being restarted, as soon as it exists. */
export async function deleteRestarting(scenario: Scenario, step: Progress): Promise<void> {
  const member = restarting(step);
  const podUid = async () =>
    (await scenario.pods()).find(({ name, terminating }) => name === member && !terminating)?.uid;
  const before = await podUid();
  await eventually(`the new pod of ${member}`, 60_000, async () => {
    const uid = await podUid();
    return uid !== undefined && uid !== before;
  });
  await scenario.kube.delete("v1", "Pod", member, scenario.namespace);
}
