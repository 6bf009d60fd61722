import type * as pulumi from "@pulumi/pulumi";
import { internalsOf } from "./internals";
import { optionWarnings } from "./option-rules";
import { warnOfOption } from "./warn";

type Options = pulumi.ComponentResourceOptions;
type Named = Pick<pulumi.ResourceTransformArgs, "type" | "name">;

/** Transforms run in Pulumi's engine after the component has declared its children, so it can only warn about them. */
export function withTransformWarnings(component: pulumi.Resource, named: Named, given: Options): Options {
  if (!given.transforms?.length) return given;
  return withTransform(named, given, ({ opts: { protect, retainOnDelete } }) => {
    if (protect && !internalsOf(given.parent).__protect)
      warnOfOption(component, {
        path: "option protect",
        value: true,
        rule: "comes from a transform, so every child inherits it, and Pulumi refuses renewals and CA rotations",
        fix: "Leave this component and its children out of the transform, and give it the option itself",
      });
    if (!given.retainOnDelete) for (const each of optionWarnings({ retainOnDelete })) warnOfOption(component, each);
    return undefined;
  });
}

/**
 * Overrides the protection inherited from a parent. An old language host drops `protect: false` on its way to the
 * engine, so the component would still inherit it. A transform's result bypasses the host, but costs one call per
 * child.
 */
export function unprotected(named: Named, given: Options): Options {
  const plain = { ...given, protect: false };
  if (!hasOldLanguageHost()) return plain;
  // The SDK would read the aliases back as those of a resource without a parent.
  const { aliases } = given;
  return withTransform(named, plain, ({ props, opts }) => ({ props, opts: { ...opts, aliases, protect: false } }));
}

/**
 * Every host sets a directory for its pipes, but only recent ones set the project's. Inline programs and mocks have no
 * host.
 */
function hasOldLanguageHost(): boolean {
  const has = (flag: string): boolean => Boolean(process.env[`PULUMI_NODEJS_${flag}`]);
  return has("SYNC") && !has("ROOT_DIRECTORY");
}

function withTransform({ type, name }: Named, opts: Options, transform: pulumi.ResourceTransform): Options {
  const ofComponent: pulumi.ResourceTransform = (args) =>
    args.type === type && args.name === name ? transform(args) : undefined;
  return { ...opts, transforms: [...(opts.transforms ?? []), ofComponent] };
}
