import {
  type AccountChange,
  accountStep,
  Cluster,
  displayText,
  droppedUsers,
  expected,
  planAccounts,
  Refusal,
  recordedText,
  type SecretVersions,
  settleAccounts,
  stillUsedProblems,
} from "../../rollout";
import { same } from "../state/same";
import type { AwaitingInputs, Methods } from "./base";
import type { ProviderPorts } from "./ports";
import type { Session } from "./session";

interface AuthenticationInputs extends AwaitingInputs {
  /** Found by `check`: the steps that are left. */
  plan?: string[];
  /** The versions of the Secrets from which the passwords were set. */
  secrets?: SecretVersions;
  /** The users that `check` has planned to delete. The outputs, which `apply` gets, may have the list of an older config. */
  dropped?: string[];
}

/** etcd's users and roles, and whether authentication is on. Deleting the resource changes nothing in etcd. */
export const authentication: Methods<AuthenticationInputs, ProviderPorts> = {
  id: ({ spec }) => `${spec.namespace}/${spec.name}`,

  async check(ports, olds, news, session) {
    const planned = planAccounts(ports, news.spec, olds);
    // While the members change, a preview may get no answer. The update plans again when they are ready.
    const found = await (news.dryRun ? planned.catch((error: Error) => unlessRefused(error, ports, news)) : planned);
    if (!found) return { plan: [UNKNOWN_STEPS] };
    const plan = found.steps.map(accountStep).map(recordedText);
    const deleted = found.steps.flatMap((step) => (step.kind === "delete-user" ? [step.user] : []));
    const problems = await stillUsedProblems(new Cluster(ports, news.spec), olds.spec, deleted, news.dryRun === true);
    if (problems.length > 0) throw new Refusal(problems);
    const own = found.steps
      .flatMap((step) => afterFirstHalf(step, session))
      .map((step) => displayText(accountStep(step)));
    if (news.dryRun) ports.report.plan([...own, ...(found.steps.some(({ kind }) => kind === "enable") ? [LOCK] : [])]);
    if (deleted.length > 0) ports.report.warn(`this update deletes users of etcd: ${deleted.join(", ")}`);
    const dropped = droppedUsers(olds.spec?.auth, news.spec.auth);
    return { plan, secrets: found.secrets, ...(dropped.length > 0 && { dropped }) };
  },

  diff: (_olds, { plan = [] }) => plan.length > 0,

  apply: async (ports, olds, { spec, dropped = [] }) => ({
    plan: [],
    secrets: await settleAccounts(ports, spec, { ...olds, dropped }),
  }),
};

/** The users of applications and of qualified names are added before the certificates change, so the plan of the members lists them. */
function afterFirstHalf(step: AccountChange, { firstHalf }: Session): AccountChange[] {
  if (!firstHalf?.steps.some((each) => same(each, accountStep(step)))) return [step];
  // This resource does not know from which version of the Secret the user has got its password.
  const hasPassword = step.kind === "add-user" && step.password !== undefined;
  return hasPassword ? [{ kind: "set-password", user: step.user, password: step.password! }] : [];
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
