import type * as pulumi from "@pulumi/pulumi";
import { detached, originsOf } from "./detached";
import { deferredValues } from "./inputs";

/** The resources that each component's arguments come from. */
const origins = new WeakMap<pulumi.Resource, Promise<pulumi.Resource[]>>();

/**
 * Strips the arguments of their dependencies, and records these for `afterOrigins`. A component must derive its
 * children's inputs from the result.
 */
export function takeArguments<T>(component: pulumi.Resource, args: T): T {
  if (deferredValues(args).length > 0) origins.set(component, originsOf(args));
  return detached(args);
}

export function inheritOrigins(group: pulumi.Resource, component: pulumi.Resource): void {
  const found = origins.get(component);
  if (found) origins.set(group, found);
}

/**
 * Makes a child depend on the resources that the arguments come from, so that it is deleted before them. Every child
 * needs this: if an update deletes only some resources, Pulumi orders them by their direct dependencies.
 */
export function afterOrigins<Options extends pulumi.ResourceOptions>(opts: Options): Options {
  const found = opts.parent && origins.get(opts.parent);
  if (!found) return opts;
  // Keep `dependsOn` an array, because a transformation may extend it. Pulumi flattens nested arrays.
  return { ...opts, dependsOn: [opts.dependsOn ?? [], found].flat() };
}
