import type * as pulumi from "@pulumi/pulumi";
import { describeProblem } from "../../config";
import { readingArgsOf, runError } from "../arguments/run-error";
import { internalsOf } from "./internals";
import { refuseOldSdks } from "./old-sdk";
import { optionErrors, optionWarnings } from "./option-rules";
import { ProtectOption } from "./protect-option";
import { withProvidersByPackage } from "./provider-keys";
import { withTransformWarnings } from "./transforms";
import { warnOfOption } from "./warn";

/**
 * The options with which a component of this package registers itself. See docs/reference/resource-options.md.
 *
 * @throws RunError for options that cannot work, or an SDK that logs secrets.
 */
export function componentOptions(
  name: string,
  given: pulumi.ComponentResourceOptions = {},
): pulumi.ComponentResourceOptions {
  refuseOldSdks();
  readingArgsOf(name, () => {
    const errors = optionErrors(given);
    if (errors.length > 0) throw runError(errors.map(describeProblem).join("\n"));
  });
  let protection: ProtectOption | undefined;
  const first: pulumi.ResourceTransformation = (args) => {
    if (protection) return void protection.noteChild(args);
    protection = new ProtectOption(args.resource, given);
    // Append ours last: it must see the result of the parents' and the stack's transformations, which run after those
    // in the options.
    internalsOf(args.resource).__transformations?.push(last);
    return undefined;
  };
  const last: pulumi.ResourceTransformation = (args) => {
    const { resource, type, props, opts } = args;
    if (resource !== protection!.component) return { props, opts: protection!.forChild(args) };
    // Any other option that a transformation sets is meant for the children, which the transformation also visits.
    for (const problem of optionWarnings({ ...given, retainOnDelete: opts.retainOnDelete }))
      warnOfOption(resource, problem);
    const watched = withTransformWarnings(resource, { type, name }, withProvidersByPackage(opts));
    return { props, opts: protection!.forComponent(watched) };
  };
  // Remove `protect`, so that `last` can tell whether a transformation sets it.
  const { protect: _, transformations = [], ...others } = given;
  return { ...others, transformations: [first, ...transformations] };
}
