import type * as pulumi from "@pulumi/pulumi";
import { internalsOf } from "./internals";
import { optionWarnings } from "./option-rules";
import { warnOfOption } from "./warn";

type Options = pulumi.ComponentResourceOptions;
type Named = Pick<pulumi.ResourceTransformArgs, "type" | "name">;

/** Transforms run in Pulumi's engine after the component has declared its children, so it can only warn about them. */
export function withTransformWarnings(component: pulumi.Resource, named: Named, given: Options): Options {
  if (!given.transforms?.length) return given;
  const warn: pulumi.ResourceTransform = ({ type, name, opts: { protect, retainOnDelete } }) => {
    if (type !== named.type || name !== named.name) return undefined;
    if (protect && !internalsOf(given.parent).__protect)
      warnOfOption(component, {
        path: "option protect",
        value: true,
        rule: "comes from a transform, so every child inherits it, and Pulumi refuses renewals and CA rotations",
        fix: "Leave this component and its children out of the transform, and give it the option itself",
      });
    if (!given.retainOnDelete) for (const each of optionWarnings({ retainOnDelete })) warnOfOption(component, each);
    return undefined;
  };
  return { ...given, transforms: [...given.transforms, warn] };
}
