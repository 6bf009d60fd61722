import { type EtcdSpec, pathName } from "../../config";
import { Cluster, Refusal } from "../cluster";
import { recordedText } from "../plan";
import { expected, type KubePorts } from "../ports";
import type { Findings, Preview } from "../update";
import { accountStep, droppedUsers, planAccounts, type SecretVersions, settleAccounts } from "../users";
import type { DriverPorts } from "./access";
import { reportUsers, reportUsersOfConfig } from "./users-text";

/* etcd's users and roles, at the end of an update. */

export const UNKNOWN_PLAN: string[] = ["users: the steps are known when the members answer"];

export interface Plan {
  /** The remaining steps. */
  plan?: string[];
  /** The versions of the Secrets from which the passwords were set. */
  secrets?: SecretVersions | undefined;
  /** The users to delete. The stored spec may be that of an older config when the plan runs. */
  dropped?: string[];
}

interface Last {
  spec?: EtcdSpec | undefined;
  secrets?: SecretVersions | undefined;
}

interface Checking {
  /** The plan for the members. */
  whole: (Findings & Pick<Preview, "tokens">) | undefined;
  isPreview: boolean;
  /** Whether the program may create a user's Secret later in this update. */
  awaits?: boolean | undefined;
}

/** Plans, and reports the plan. Throws `Refusal`. */
export async function check(ports: DriverPorts, spec: EtcdSpec, last: Last, checking: Checking): Promise<Plan> {
  const { whole, isPreview } = checking;
  const planned = planAccounts(ports, spec, { spec: last.spec, secrets: last.secrets });
  // While the members change, a preview may get no answer. The update plans again when they are ready.
  const found = await (isPreview ? planned.catch((error: Error) => unlessRefused(error, ports, checking)) : planned);
  if (!found) return { plan: UNKNOWN_PLAN };
  const steps = await reportUsers(new Cluster(ports, spec), found, { previous: last.spec, whole, isPreview });
  const dropped = droppedUsers(last.spec?.auth, spec.auth);
  return { plan: steps.map(recordedText), secrets: found.secrets, ...(dropped.length > 0 && { dropped }) };
}

/** Plans from the config alone, for when no member can be queried or a value is unknown. */
export function assume({ report }: DriverPorts, spec: EtcdSpec, last: Last): Plan {
  return { plan: reportUsersOfConfig(report, last.spec, spec) ? UNKNOWN_PLAN : [], secrets: last.secrets };
}

export function run(ports: KubePorts, spec: EtcdSpec, last: Last, found: Plan): Promise<SecretVersions> {
  const { plan = [], secrets = {}, dropped = [] } = found;
  // Record the new version of a Secret that has changed although its password has not.
  const kept = Object.entries(secrets).filter(
    ([user]) => !plan.includes(recordedText(accountStep({ kind: "set-password", user, password: "" }))),
  );
  return settleAccounts(ports, spec, { spec: last.spec, secrets: Object.fromEntries(kept), dropped });
}

function unlessRefused(error: Error, { report }: DriverPorts, { awaits }: Checking): undefined {
  if (!(error instanceof Refusal)) return void expected(error, "no-answer");
  if (!awaits || !error.problems.every(({ missing }) => missing)) throw error;
  report.plan(
    error.problems.map(({ path, rule }) => `${pathName(path)}: ${rule}. It must exist when the update needs it`),
  );
}
