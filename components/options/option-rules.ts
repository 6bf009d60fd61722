import type * as pulumi from "@pulumi/pulumi";
import type { ConfigProblem } from "../../config";
import { packageOf } from "./provider-keys";

/** A JavaScript program can also pass options that are meant for custom resources. */
type Options = pulumi.ComponentResourceOptions & pulumi.CustomResourceOptions;
type Reason = Pick<ConfigProblem, "rule" | "fix">;
type Rule = { verdict: "works" } | ({ verdict: "warning" | "error" } & Reason);

const WORKS: Rule = { verdict: "works" };

function noEffect(fix: string): Rule {
  return {
    verdict: "warning",
    rule: "has no effect, because Pulumi does not pass it on to a component's children",
    fix,
  };
}

const REPLACES_NOTHING = noEffect("Remove it. For new certificates, change tls.rotate");
const OF_PROVIDER = noEffect("Set it on a provider, and pass that in the providers option");
const READS: Rule = {
  verdict: "error",
  rule: "must not be set, because this component cannot be looked up",
  fix: "Remove it. To use the component of another stack, read its outputs with a StackReference",
};

/** The type makes the build fail when the SDK gains an option. */
export const OPTION_RULES: Record<keyof Options, Rule> = {
  parent: WORKS,
  provider: WORKS,
  providers: WORKS,
  protect: WORKS,
  dependsOn: WORKS,
  aliases: WORKS,
  deletedWith: WORKS,
  transformations: WORKS,
  transforms: WORKS,
  stateMigrations: WORKS,
  hooks: WORKS,
  retainOnDelete: {
    verdict: "warning",
    rule: "every child inherits it, so resources that an update removes are kept too, such as a previous CA's key or the certificate of a removed client, which is still renewed",
    fix: "Use protect to guard the component, and set retainOnDelete only to take it out of the stack",
  },
  ignoreChanges: noEffect("Remove it, and leave unchanged the arguments that must not change"),
  replaceOnChanges: REPLACES_NOTHING,
  replacementTrigger: REPLACES_NOTHING,
  replaceWith: REPLACES_NOTHING,
  deleteBeforeReplace: noEffect("Remove it"),
  hideDiffs: noEffect("Set it on a child with a transformation"),
  customTimeouts: noEffect("Set the cluster's rollout.stepTimeout instead"),
  additionalSecretOutputs: noEffect("Wrap the output in pulumi.secret instead"),
  import: noEffect("Remove it. To adopt a running cluster, use the adopt argument"),
  version: OF_PROVIDER,
  pluginDownloadURL: OF_PROVIDER,
  envVarMappings: OF_PROVIDER,
  id: READS,
  urn: READS,
};

const ON_ROLLOUT = "Bind it to a child, such as Rollout, with a transformation";
const NEVER_UPDATED: Reason = { rule: "never runs, because Pulumi updates only the children", fix: ON_ROLLOUT };

const HOOK_RULES: Record<keyof pulumi.ResourceHookBinding, Reason | undefined> = {
  beforeCreate: undefined,
  afterCreate: undefined,
  beforeUpdate: NEVER_UPDATED,
  afterUpdate: NEVER_UPDATED,
  onError: NEVER_UPDATED,
  beforeDelete: {
    rule: "runs only when Pulumi has deleted all children",
    fix: "Bind it to a resource that depends on this component",
  },
  afterDelete: undefined,
};

export function optionWarnings(opts: Options): ConfigProblem[] {
  const hooks = Object.entries(HOOK_RULES).flatMap(([key, reason]) =>
    reason && isSet(opts.hooks?.[key as keyof typeof HOOK_RULES]) ? [{ path: `option hooks.${key}`, ...reason }] : [],
  );
  return [...problemsOf(opts, "warning"), ...hooks];
}

export function optionErrors(opts: Options): ConfigProblem[] {
  const listed = Object.entries(opts.providers ?? {}).map(([key, each]) => [`providers[${key}]`, each] as const);
  const others = [...(opts.provider ? [["provider", opts.provider] as const] : []), ...listed]
    .filter(([, each]) => packageOf(each) === undefined)
    .map(([path]) => ({
      path: `option ${path}`,
      rule: "must be a provider, and not an Output or a Promise of one",
      fix: "Declare one with new k8s.Provider, whose kubeconfig may be an Output",
    }));
  return [...problemsOf(opts, "error"), ...others];
}

function problemsOf(opts: Options, verdict: "warning" | "error"): ConfigProblem[] {
  return Object.entries(OPTION_RULES).flatMap(([key, each]) => {
    const given: unknown = opts[key as keyof Options];
    if (each.verdict !== verdict || !isSet(given)) return [];
    // A trigger or a URL may contain a secret.
    const isShown = !/Trigger|URL/.test(key) && [given].flat().every((item) => typeof item !== "object");
    return [{ path: `option ${key}`, value: isShown ? given : undefined, rule: each.rule, fix: each.fix }];
  });
}

/** `mergeOptions` and the SDK's server for components fill in empty values. */
function isSet(value: unknown): boolean {
  if (!value) return false;
  const isPlain = Array.isArray(value) || (value as object).constructor?.name === "Object";
  return !isPlain || Object.values(value as object).some(Boolean);
}
