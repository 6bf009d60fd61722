import { type EtcdSpec, keyName, same } from "../../config";
import { quote } from "../../manifests";
import { type Cluster, type KubeCluster, refuse } from "../cluster";
import { type PlanStep, stepLines } from "../plan";
import type { KubePorts } from "../ports";
import type { Findings, TokenWork } from "../update";
import {
  type AccountPlan,
  accountStep,
  droppedUsers,
  readStaleTokens,
  signInStep,
  stepsAfter,
  stillUsedProblems,
} from "../users";
import type { PlanReport } from "./access";

const LOCK =
  "from then on, etcd refuses clients without a user; if clients present certificates, the common name is the user";

interface UsersRequest {
  previous: EtcdSpec | undefined;
  /** The plan for the members. */
  whole: (Findings & { tokens?: TokenWork | undefined }) | undefined;
  isPreview: boolean;
}

/** Prints the plan for etcd's users and its warnings, and returns its steps. Throws `Refusal` if it deletes a user that is in use. */
export async function reportUsers(
  cluster: Cluster<KubePorts & { report: PlanReport }>,
  found: AccountPlan,
  { previous, whole, isPreview }: UsersRequest,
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
  if (deleted.length > 0) report.warn(`this update deletes etcd users: ${deleted.join(", ")}`);
  const isTold = whole?.lockouts?.some(({ kind }) => kind === lockout?.kind);
  if (lockout?.warning && !isTold) report.warn(lockout.warning, isPreview ? undefined : lockout.summary);
  for (const user of found.passwordless) report.warn(takesNoPassword(user));
  return own;
}

/** Like `reportUsers`, for when no member can be queried or a value is unknown. Returns whether there may be steps. */
export function reportUsersOfConfig(report: PlanReport, previous: EtcdSpec | undefined, spec: EtcdSpec): boolean {
  const dropped = droppedUsers(previous?.auth, spec.auth);
  if (dropped.length > 0) report.warn(`this update deletes etcd users: ${dropped.join(", ")}`);
  return !same(previous?.auth, spec.auth);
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
