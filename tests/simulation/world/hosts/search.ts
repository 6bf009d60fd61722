import * as fc from "fast-check";
import { outcomeOf, report } from "../search";
import { Tally } from "../tally";
import { type HostSchedule, hostSchedule, liveOnHosts } from "./schedule";

/** Fewer than for Kubernetes: each host is asked separately, so that a schedule takes longer. */
const SCHEDULES = 150;

/** As `search` for Kubernetes, with the same variables. */
export async function searchOnHosts(): Promise<void> {
  const tally = new Tally("hosts");
  const property = fc.property(hostSchedule, (drawn) => liveThroughOnHosts(drawn, tally));
  const details = await outcomeOf(property, SCHEDULES);
  tally.write();
  if (!details.failed) return;
  const schedule = ["the schedule, for tests/simulation/hosts.test.ts:", JSON.stringify(details.counterexample?.[0])];
  throw new Error(report("hosts", details, schedule));
}

/** One schedule, counted and verified. */
export async function liveThroughOnHosts(drawn: HostSchedule, tally?: Tally): Promise<void> {
  const scenario = await liveOnHosts(drawn);
  tally?.add(scenario);
  scenario.verify();
}
