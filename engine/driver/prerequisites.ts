import { type EtcdSpec, pathName } from "../../config";
import { awaitPrerequisites, isNeededLater, missingPrerequisites } from "../checks";
import { Cluster, DeadlineError, refuse } from "../cluster";
import { ANY_FAILURE, type Ports, tolerate } from "../ports";
import type { PlanReport } from "./access";

/* The hosts, issuers, Secrets and CRDs that the program itself may create. */

interface Awaiting {
  spec: EtcdSpec;
  /** Whether the program may create any. */
  awaits?: boolean;
  dryRun?: boolean;
}

/**
 * In a preview, returns a note for each one that is missing. If the plan can be made without them, the notes go to `tell`
 * instead and the result is empty. An update refuses, as it has already waited.
 */
export async function pending(
  ports: Ports,
  { spec, awaits, dryRun }: Awaiting,
  tell?: (notes: string[]) => void,
): Promise<string[]> {
  // The plan has better advice for a host that does not answer.
  if (!awaits || (spec.hosts && !dryRun)) return [];
  const missing = await missingPrerequisites(new Cluster(ports, spec));
  if (!dryRun) refuse(missing);
  const demand = spec.hosts
    ? "The hosts must be ready when the update needs them"
    : "It must exist when the update needs it";
  const notes = missing.map(({ path, rule }) => `${pathName(path)}: ${rule}. ${demand}`);
  if (missing.some((each) => !isNeededLater(each, spec)))
    return notes.map((note) => `${note}; the remaining steps are planned during the update`);
  if (notes.length > 0) tell?.(notes);
  return [];
}

export async function isAnyMissing(ports: Ports, spec: EtcdSpec): Promise<boolean> {
  const missing = await missingPrerequisites(new Cluster(ports, spec)).catch(tolerate(...ANY_FAILURE));
  return Boolean(missing?.length);
}

/** Does not fail at its deadline: the checks that follow report what is still missing. */
export async function wait(ports: Ports & { report: Pick<PlanReport, "plan"> }, spec: EtcdSpec): Promise<void> {
  await awaitPrerequisites(new Cluster(ports, spec)).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    ports.report.plan([error.message]);
  });
}
