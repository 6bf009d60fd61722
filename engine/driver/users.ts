import { type EtcdSpec, keyName, pathName, same } from "../../config";
import { quote } from "../../manifests";
import { Cluster, type KubeCluster, Refusal, refuse } from "../cluster";
import { type PlanStep, recordedText, stepLines } from "../plan";
import { expected, type KubePorts } from "../ports";
import type { Findings, Preview, TokenWork } from "../update";
import {
  type AccountPlan,
  accountStep,
  droppedUsers,
  planAccounts,
  readStaleTokens,
  type SecretVersions,
  settleAccounts,
  signInStep,
  stepsAfter,
  stillUsedProblems,
} from "../users";
import type { DriverPorts } from "./access";

/* etcd's users and roles, at the end of an update. */

export const UNKNOWN_PLAN: string[] = ["users: the steps are known when the members answer"];

const LOCK =
  "from then on, etcd refuses clients without a user; if clients present certificates, the common name is the user";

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
  const { isPreview } = checking;
  const planned = planAccounts(ports, spec, { spec: last.spec, secrets: last.secrets });
  // While the members change, a preview may get no answer. The update plans again when they are ready.
  const found = await (isPreview ? planned.catch((error: Error) => unlessRefused(error, ports, checking)) : planned);
  if (!found) return { plan: UNKNOWN_PLAN };
  const steps = await reportUsers(new Cluster(ports, spec), found, last.spec, checking);
  const dropped = droppedUsers(last.spec?.auth, spec.auth);
  return { plan: steps.map(recordedText), secrets: found.secrets, ...(dropped.length > 0 && { dropped }) };
}

/** Plans from the config alone, for when no member can be queried or a value is unknown. */
export function assume({ report }: DriverPorts, spec: EtcdSpec, last: Last): Plan {
  const deleted = droppedUsers(last.spec?.auth, spec.auth);
  if (deleted.length > 0) report.plan([`this update deletes etcd users: ${deleted.join(", ")}`]);
  return { plan: same(last.spec?.auth, spec.auth) ? [] : UNKNOWN_PLAN, secrets: last.secrets };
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

/** Prints the plan for etcd's users and its warnings, and returns its steps. Throws `Refusal` if it deletes a user that is in use. */
async function reportUsers(
  cluster: Cluster<DriverPorts>,
  found: AccountPlan,
  previous: EtcdSpec | undefined,
  { whole, isPreview }: Checking,
): Promise<PlanStep[]> {
  const { report } = cluster.ports;
  const steps = found.steps.map(accountStep);
  // The members' plan already lists the steps that applications need early. An update has run them by this point.
  const earlier = (isPreview && whole?.steps) || [];
  const left = stepsAfter(earlier, found.steps);
  const { lockout, hitBy } = await found.tokenLoss(left);
  const stale = await leftStale(cluster, whole?.tokens);
  const restarts = [...new Set([...stale, ...left.flatMap(hitBy)])].sort().map(signInStep);
  const deleted = found.steps.flatMap((step) => (step.kind === "delete-user" ? [step.user] : []));
  refuse(await stillUsedProblems(cluster, previous, deleted, isPreview));
  const own = [...steps.filter((step) => !earlier.some((each) => same(each, step))), ...restarts];
  const notes = found.steps.some(({ kind }) => kind === "enable") ? [LOCK] : [];
  if (isPreview) report.plan([...stepLines(own), ...notes], own);
  const isTold = whole?.lockouts?.some(({ kind }) => kind === lockout?.kind);
  if (lockout?.warning && !isTold) report.warn(lockout.warning);
  else if (lockout && !isTold) report.plan([lockout.advice!]);
  for (const user of found.passwordless) report.warn(takesNoPassword(user));
  return own;
}

/**
 * The workloads whose restart the members' plan leaves to this plan. After a revert, it may defer them for a change
 * that never happens.
 */
async function leftStale(cluster: KubeCluster, work: TokenWork | undefined): Promise<string[]> {
  const { hit = [], restart = [], served = [] } = work ?? {};
  return [...(await readStaleTokens(cluster)), ...hit].filter((ref) => ![...restart, ...served].includes(ref));
}

function takesNoPassword(user: string): string {
  return `${keyName("auth.users")}[${user}].secretName has no effect, because etcd accepts no password for a user that was created without one. Add a user with another name, or delete this one (\`etcdctl user delete ${quote(user)}\`) and update again`;
}
