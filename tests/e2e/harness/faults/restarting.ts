import { eventually } from "../eventually";
import type { Scenario } from "../scenario";

/** The member in a progress line such as `rolling restart 1: restarting etcd-2 (1 of 3)`. */
export function restarting(message: string): string {
  return /restarting (\S+)/.exec(message)?.[1] ?? "";
}

/** Deletes the new pod of the member that is being restarted, as soon as it exists. */
export async function deleteRestarting(scenario: Scenario, message: string): Promise<void> {
  const member = restarting(message);
  const podUid = async () =>
    (await scenario.pods()).find(({ name, terminating }) => name === member && !terminating)?.uid;
  const before = await podUid();
  await eventually(`the new pod of ${member}`, 60_000, async () => {
    const uid = await podUid();
    return uid !== undefined && uid !== before;
  });
  await scenario.kube.delete("v1", "Pod", member, scenario.namespace);
}
