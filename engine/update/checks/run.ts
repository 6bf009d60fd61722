import { early } from "../../cluster";
import type { StopChecks } from "../../members";
import type { Ports } from "../../ports";
import type { Moment, Moments, Notice, Subject } from "./moments";
import type { Row } from "./row";
import { CHECKS } from "./table";

type Finding<M extends Moment> = Exclude<Awaited<ReturnType<Moments[M]>>, void>;

/**
 * Runs the checks of a moment at once, so that their reads share round trips. Findings and refusals come in the order of
 * the table. `done`: the rows that have run for this plan, and do not run again.
 */
export async function runChecks<M extends Moment>(
  moment: M,
  given: Parameters<Moments[M]>,
  done: Set<Row> = new Set(),
): Promise<Finding<M>[]> {
  const { cluster } = given[0];
  const rows = CHECKS.filter((row) => row.moments.includes(moment) && row.appliesTo(cluster) && !done.has(row));
  const running = rows.map((row) => {
    done.add(row);
    return early((row.check as (...all: typeof given) => Promise<Finding<M> | undefined>)(...given));
  });
  const findings: (Finding<M> | undefined)[] = [];
  for (const each of running) findings.push(await each);
  return findings.filter((finding) => finding !== undefined);
}

/** For the moments before there is a plan. The notices are warnings, which a refusal must not hold back. */
export async function checkAtStart<M extends "name known" | "before any write" | "before first half">(
  moment: M,
  ...given: Parameters<Moments[M]>
): Promise<void> {
  const { report } = (given[0] as Subject).cluster.ports;
  for (const { text } of (await runChecks(moment, given)).flat() as Notice[]) report.warn?.(text);
}

/** The code that stops members is below the table, so an update hands it these checks with its ports. */
export function withStopChecks<P extends Ports>(ports: P): P & StopChecks {
  return { ...ports, whyNotStop: async (stop) => (await runChecks("before a stop", [stop]))[0] };
}
