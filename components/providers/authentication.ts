import { hasUnknown } from "../../config";
import { users } from "../../engine/driver";
import type { AwaitingInputs } from "./base";
import type { KubeMethods } from "./read-only";

/** Manages etcd's users and roles, and whether authentication is on. Deleting the resource changes nothing in etcd. */
export const authentication: KubeMethods<AwaitingInputs & users.Plan> = {
  id: ({ spec }) => `${spec.namespace}/${spec.name}`,

  check: async (ports, olds, { spec, sketch, awaits, dryRun = false }, { whole }) =>
    hasUnknown(sketch?.auth)
      ? users.assume(ports, sketch!, olds)
      : users.check(ports, spec, olds, { whole, awaits, isPreview: dryRun }),

  checkReadOnly: async (ports, olds, { spec }) => users.assume(ports, spec, olds),

  inputsWithoutPlan: () => ({ plan: users.UNKNOWN_PLAN }),

  diff: (_olds, { plan = [] }) => plan.length > 0,

  isLast: () => true,

  apply: async (ports, olds, news) => ({ plan: [], secrets: await users.run(ports, news.spec, olds, news) }),
};
