import * as pulumi from "@pulumi/pulumi";
import { deferredValues, isDeferred } from "./inputs";

/*
 * Before Pulumi deletes a resource in order to replace it, it deletes every resource that an unknown value from there would
 * replace. It knows dependencies only by top-level property, and an unknown `metadata` or `spec` replaces a workload. So the
 * arguments lose their dependencies, which return as `dependsOn`. See docs/adr/0033.
 */

/** Pulumi's SDK has no public way to take an Output apart. */
interface Internals {
  isKnown: Promise<boolean>;
  promise(): Promise<unknown>;
  allResources(): Promise<Set<pulumi.Resource>>;
}
const { unknown } = pulumi as unknown as { unknown: object };

/** The same arguments with Outputs that depend on no resource. Each stays as secret and as unknown as it was. */
export function detached<T>(args: T): T {
  if (isDeferred(args)) return pulumi.output(contentOf(pulumi.output(args))) as T;
  if (deferredValues(args).length === 0) return args;
  if (Array.isArray(args)) return args.map(detached) as T;
  return Object.fromEntries(Object.entries(args as object).map(([key, inner]) => [key, detached(inner)])) as T;
}

async function contentOf(output: pulumi.Output<unknown>): Promise<unknown> {
  const parts = output as unknown as Internals;
  const [isKnown, value, isSecret] = await Promise.all([parts.isKnown, parts.promise(), pulumi.isSecret(output)]);
  const content = isKnown ? value : unknown;
  return isSecret ? pulumi.secret(content) : content;
}

/** The resources from which the Outputs in a value come. */
export async function originsOf(value: unknown): Promise<pulumi.Resource[]> {
  const all = pulumi.output(deferredValues(value).map(([, each]) => each));
  return [...(await (all as unknown as Internals).allResources())];
}
