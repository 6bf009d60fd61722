import type { HostsPorts } from "../ports";

/** The system user that the members on the hosts run as. Undefined if there are none, or if they differ. */
export async function runningUser({ hosts }: HostsPorts): Promise<string | undefined> {
  const [facts, found] = await Promise.all([hosts.survey(), hosts.adoption()]);
  const users = new Set(
    facts.flatMap(({ isInstalled, place }, i) => (isInstalled ? place.user : found?.[i]?.etcd?.user) ?? []),
  );
  return users.size === 1 ? [...users][0] : undefined;
}
