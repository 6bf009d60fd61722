import * as pulumi from "@pulumi/pulumi";
import { deferredValues, isDeferred, isKnown } from "./inputs";

/*
 * Before Pulumi deletes a resource in order to replace it, it deletes every dependent that an unknown value from that
 * resource would replace. It tracks dependencies only per top-level property, and an unknown `metadata` or `spec`
 * replaces a workload. So the arguments are stripped of their dependencies, which are added back as `dependsOn`. See
 * docs/adr/0033.
 */

/** Returns the arguments with Outputs that depend on no resource. Secret and unknown Outputs stay that way. */
export function detached<T>(args: T): T {
  if (isDeferred(args)) return pulumi.output(contentOf(pulumi.output(args))) as T;
  if (deferredValues(args).length === 0) return args;
  if (Array.isArray(args)) return args.map(detached) as T;
  return Object.fromEntries(Object.entries(args as object).map(([key, inner]) => [key, detached(inner)])) as T;
}

async function contentOf(output: pulumi.Output<unknown>): Promise<unknown> {
  const [known, isSecret] = await Promise.all([isKnown(output), pulumi.isSecret(output)]);
  const content = known ? await new Promise((resolve) => void output.apply(resolve)) : pulumi.unknown;
  return isSecret ? pulumi.secret(content) : content;
}

/** The resources that the Outputs in a value come from. */
export async function originsOf(value: unknown): Promise<pulumi.Resource[]> {
  const all = pulumi.output(deferredValues(value).map(([, each]) => each));
  const origins = new Set<pulumi.Resource>();
  // Drop the values first, or a resource among them would count as an origin.
  await pulumi.runtime.serializeProperty(
    "origins",
    all.apply(() => null),
    origins,
  );
  return [...origins];
}
