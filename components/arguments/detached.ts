import * as pulumi from "@pulumi/pulumi";
import { deferredValues, isDeferred } from "./inputs";

/*
 * Before Pulumi deletes a resource in order to replace it, it deletes every dependent that an unknown value from that
 * resource would replace. It tracks dependencies only per top-level property, and an unknown `metadata` or `spec`
 * replaces a workload. So the arguments are stripped of their dependencies, which are added back as `dependsOn`. See
 * docs/adr/0033.
 */

/** Pulumi's SDK has no public way to take an Output apart. */
interface Internals {
  isKnown: Promise<boolean>;
  promise(): Promise<unknown>;
  allResources(): Promise<Set<pulumi.Resource>>;
}
const { unknown } = pulumi as unknown as { unknown: object };

/** Returns the arguments with Outputs that depend on no resource. Secret and unknown Outputs stay that way. */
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

/** The resources that the Outputs in a value come from. */
export async function originsOf(value: unknown): Promise<pulumi.Resource[]> {
  const all = pulumi.output(deferredValues(value).map(([, each]) => each));
  return [...(await (all as unknown as Internals).allResources())];
}
