import { hasUnknown, pathName } from "../../config";
import {
  accountStep,
  Cluster,
  droppedUsers,
  expected,
  planAccounts,
  Refusal,
  recordedText,
  reportUsers,
  reportUsersOfConfig,
  type SecretVersions,
  settleAccounts,
  UNKNOWN_USER_STEPS,
} from "../../engine";
import type { AwaitingInputs } from "./base";
import type { ProviderPorts } from "./ports";
import type { KubeMethods } from "./read-only";

interface AuthenticationInputs extends AwaitingInputs {
  /** Set by `check`: the remaining steps. */
  plan?: string[];
  /** The versions of the Secrets from which the passwords were set. */
  secrets?: SecretVersions;
  /**
   * The users that `check` planned to delete. `apply` only gets the old outputs, which may list an older config's
   * users.
   */
  dropped?: string[];
}

/** Manages etcd's users and roles, and whether authentication is on. Deleting the resource changes nothing in etcd. */
export const authentication: KubeMethods<AuthenticationInputs> = {
  id: ({ spec }) => `${spec.namespace}/${spec.name}`,

  async check(ports, olds, news, session) {
    if (hasUnknown(news.sketch?.auth)) return checkConfigOnly(ports, olds, { ...news, spec: news.sketch! });
    const { dryRun = false, spec } = news;
    const planned = planAccounts(ports, spec, { spec: olds.spec, secrets: olds.secrets });
    // While the members change, a preview may get no answer. The update plans again when they are ready.
    const found = await (dryRun ? planned.catch((error: Error) => unlessRefused(error, ports, news)) : planned);
    if (!found) return { plan: [UNKNOWN_USER_STEPS] };
    const request = { previous: olds.spec, whole: session.whole, isPreview: dryRun };
    const plan = (await reportUsers(new Cluster(ports, spec), found, request)).map(recordedText);
    const dropped = droppedUsers(olds.spec?.auth, news.spec.auth);
    return { plan, secrets: found.secrets, ...(dropped.length > 0 && { dropped }) };
  },

  checkReadOnly: checkConfigOnly,

  inputsWithoutPlan: () => ({ plan: [UNKNOWN_USER_STEPS] }),

  diff: (_olds, { plan = [] }) => plan.length > 0,

  isLast: () => true,

  async apply(ports, olds, { spec, plan = [], secrets = {}, dropped = [] }) {
    // Record the new version of a Secret that has changed although its password has not.
    const kept = Object.entries(secrets).filter(([user]) => !plan.includes(passwordText(user)));
    return {
      plan: [],
      secrets: await settleAccounts(ports, spec, { ...olds, secrets: Object.fromEntries(kept), dropped }),
    };
  },
};

/** Plans from the config alone, for when no member can be queried or a value is unknown. */
async function checkConfigOnly(
  { report }: ProviderPorts,
  olds: Partial<AuthenticationInputs>,
  { spec }: AuthenticationInputs,
): Promise<object> {
  return { plan: reportUsersOfConfig(report, olds.spec, spec) ? [UNKNOWN_USER_STEPS] : [], secrets: olds.secrets };
}

function passwordText(user: string): string {
  return recordedText(accountStep({ kind: "set-password", user, password: "" }));
}

function unlessRefused(error: Error, { report }: ProviderPorts, { awaits }: AwaitingInputs): undefined {
  if (!(error instanceof Refusal)) return void expected(error, "no-answer");
  // The program itself may create a user's Secret later in this update.
  if (!awaits || !error.problems.every(({ missing }) => missing)) throw error;
  report.plan(
    error.problems.map(({ path, rule }) => `${pathName(path)}: ${rule}. It must exist when the update needs it`),
  );
}
