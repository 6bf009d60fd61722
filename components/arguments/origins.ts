import type * as pulumi from "@pulumi/pulumi";
import { detached, originsOf } from "./detached";
import { deferredValues } from "./inputs";

/** The resources from which the arguments come, by component. */
const origins = new WeakMap<pulumi.Resource, Promise<pulumi.Resource[]>>();

/** Returns the arguments from which a component must derive the inputs of its children, and remembers where they come from. */
export function takeArguments<T>(component: pulumi.Resource, args: T): T {
  if (deferredValues(args).length > 0) origins.set(component, originsOf(args));
  return detached(args);
}

export function inheritOrigins(group: pulumi.Resource, component: pulumi.Resource): void {
  const found = origins.get(component);
  if (found) origins.set(group, found);
}

/**
 * The options of a child, so that it is deleted before the origins of the arguments. Every child needs them: if an update
 * deletes only some resources, Pulumi orders them by their direct dependencies.
 */
export function afterOrigins<Options extends pulumi.ResourceOptions>(opts: Options): Options {
  const found = opts.parent && origins.get(opts.parent);
  if (!found) return opts;
  // It stays a list, which a transformation may extend. Pulumi flattens the lists within.
  return { ...opts, dependsOn: [opts.dependsOn ?? [], found].flat() };
}
