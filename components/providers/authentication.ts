import { hasUnknown } from "../../config";
import { quote } from "../../manifests";
import {
  accountStep,
  Cluster,
  droppedUsers,
  expected,
  type KubeCluster,
  planAccounts,
  Refusal,
  readStaleTokens,
  recordedText,
  type SecretVersions,
  settleAccounts,
  signInStep,
  stepLines,
  stepsAfter,
  stillUsedProblems,
  type TokenWork,
} from "../../rollout";
import { same } from "../state/same";
import type { AwaitingInputs } from "./base";
import type { ProviderPorts } from "./ports";
import type { KubeMethods } from "./read-only";

interface AuthenticationInputs extends AwaitingInputs {
  /** Found by `check`: the steps that are left. */
  plan?: string[];
  /** The versions of the Secrets from which the passwords were set. */
  secrets?: SecretVersions;
  /** The users that `check` has planned to delete. The outputs, which `apply` gets, may have the list of an older config. */
  dropped?: string[];
}

/** etcd's users and roles, and whether authentication is on. Deleting the resource changes nothing in etcd. */
export const authentication: KubeMethods<AuthenticationInputs> = {
  id: ({ spec }) => `${spec.namespace}/${spec.name}`,

  async check(ports, olds, news, session) {
    if (hasUnknown(news.sketch?.auth)) return checkConfigOnly(ports, olds, { ...news, spec: news.sketch! });
    const planned = planAccounts(ports, news.spec, olds);
    // While the members change, a preview may get no answer. The update plans again when they are ready.
    const found = await (news.dryRun ? planned.catch((error: Error) => unlessRefused(error, ports, news)) : planned);
    if (!found) return { plan: [UNKNOWN_STEPS] };
    const steps = found.steps.map(accountStep);
    // The plan of the members lists what applications need earlier. An update has done that by now.
    const earlier = (news.dryRun && session.whole?.steps) || [];
    const left = stepsAfter(earlier, found.steps);
    const { lockout, hitBy } = await found.tokenLoss(left);
    const cluster = new Cluster(ports, news.spec);
    const stale = await leftStale(cluster, session.whole?.tokens);
    const restarts = [...new Set([...stale, ...left.flatMap(hitBy)])].sort().map(signInStep);
    const plan = [...steps, ...restarts].map(recordedText);
    const deleted = found.steps.flatMap((step) => (step.kind === "delete-user" ? [step.user] : []));
    const problems = await stillUsedProblems(cluster, olds.spec, deleted, news.dryRun === true);
    if (problems.length > 0) throw new Refusal(problems);
    const unlisted = steps.filter((step) => !earlier.some((each) => same(each, step)));
    const own = [...unlisted, ...restarts];
    const notes = found.steps.some(({ kind }) => kind === "enable") ? [LOCK] : [];
    if (news.dryRun) ports.report.plan([...stepLines(own), ...notes], own);
    if (deleted.length > 0) ports.report.warn(`this update deletes users of etcd: ${deleted.join(", ")}`);
    const isTold = session.whole?.lockouts?.some(({ kind }) => kind === lockout?.kind);
    if (lockout?.warning && !isTold) ports.report.warn(lockout.warning, news.dryRun ? undefined : lockout.summary);
    for (const user of found.passwordless) ports.report.warn(takesNoPassword(user));
    const dropped = droppedUsers(olds.spec?.auth, news.spec.auth);
    return { plan, secrets: found.secrets, ...(dropped.length > 0 && { dropped }) };
  },

  checkReadOnly: checkConfigOnly,

  unforeseen: () => ({ plan: [UNKNOWN_STEPS] }),

  diff: (_olds, { plan = [] }) => plan.length > 0,

  isLast: () => true,

  async apply(ports, olds, { spec, plan = [], secrets = {}, dropped = [] }) {
    // The outputs have older versions if a Secret has changed and its password has not.
    const kept = Object.entries(secrets).filter(([user]) => !plan.includes(passwordText(user)));
    return {
      plan: [],
      secrets: await settleAccounts(ports, spec, { ...olds, secrets: Object.fromEntries(kept), dropped }),
    };
  },
};

/** If no member can be asked, or a value is unknown, only the config tells what changes. */
async function checkConfigOnly(
  { report }: ProviderPorts,
  olds: Partial<AuthenticationInputs>,
  { spec }: AuthenticationInputs,
): Promise<object> {
  const dropped = droppedUsers(olds.spec?.auth, spec.auth);
  if (dropped.length > 0) report.warn(`this update deletes users of etcd: ${dropped.join(", ")}`);
  return { plan: same(olds.spec?.auth, spec.auth) ? [] : [UNKNOWN_STEPS], secrets: olds.secrets };
}

/** The workloads that Rollout leaves to this resource. After a revert, it may do so for a change that does not come. */
async function leftStale(cluster: KubeCluster, work: TokenWork | undefined): Promise<string[]> {
  const { hit = [], restart = [], served = [] } = work ?? {};
  return [...(await readStaleTokens(cluster)), ...hit].filter((ref) => ![...restart, ...served].includes(ref));
}

function passwordText(user: string): string {
  return recordedText(accountStep({ kind: "set-password", user, password: "" }));
}

function takesNoPassword(user: string): string {
  return `etcd:auth.users[${user}].secretName has no effect, because etcd accepts no password for a user that was created without one. Add a user with another name, or delete this one (\`etcdctl user delete ${quote(user)}\`) and update again`;
}

function unlessRefused(error: Error, { report }: ProviderPorts, { awaits }: AwaitingInputs): undefined {
  if (!(error instanceof Refusal)) return void expected(error, "no-answer");
  // The program may create the Secret of a user.
  if (!awaits || !error.problems.every(({ missing }) => missing)) throw error;
  report.plan(error.problems.map(({ path, rule }) => `${path}: ${rule}. It must exist when the update needs it`));
}

const UNKNOWN_STEPS = "users: the steps are known when the members answer";

const LOCK =
  "from then on, etcd refuses clients without a user; if clients show certificates, the common name is the user";
