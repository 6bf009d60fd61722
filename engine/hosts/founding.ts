import { type HostsCluster, overdue } from "../cluster";
import { hasRun } from "./bootstrap";
import { namesOf } from "./health";

/** A roll call takes seconds. One that takes longer is stuck, for example because its scripts are out of date. */
const FOUNDING_MS = 60_000;

/** Lets install scripts finish that are founding the cluster, because an update that does the same would collide with them. */
export async function awaitFounding(cluster: HostsCluster): Promise<void> {
  const look = async () => {
    const facts = await cluster.ports.hosts.survey();
    const isScripted = facts.every((host) => host.hasTemplate && !host.hasLease && !hasRun(host));
    const empty = facts.filter(({ hasData }) => !hasData);
    return isScripted && empty.length > 0 ? `${namesOf(empty)}: no data yet` : { done: undefined };
  };
  const options = { deadlineMs: FOUNDING_MS, intervalMs: 1000 };
  await cluster.wait("ETCD_MEMBER_NOT_READY", "the install scripts to start the members", look, options).catch(overdue);
}
