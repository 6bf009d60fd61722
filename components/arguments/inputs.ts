import * as pulumi from "@pulumi/pulumi";

/** Whether a value is an Output or a promise. */
export function isDeferred(value: unknown): boolean {
  return pulumi.Output.isInstance(value) || value instanceof Promise;
}

/** Whether an Output is known. `apply` cannot tell, because it never runs for an unknown one. */
export async function isKnown(output: pulumi.Output<unknown>): Promise<boolean> {
  return (await pulumi.runtime.serializeProperty("isKnown", pulumi.unsecret(output.apply(() => true)))) === true;
}

/** Maps an input. A plain value is mapped immediately, so that an error has the program's own line in its stack. */
export function mapInput<T, R>(input: pulumi.Input<T>, map: (value: T) => R): pulumi.Input<R> {
  return isDeferred(input) ? pulumi.output(input).apply((value) => map(value as T)) : map(input as T);
}

/** The Outputs and promises in a value, with their paths, such as `tls.certificates[0].dnsNames`. */
export function deferredValues(value: unknown, path = ""): [path: string, value: unknown][] {
  if (isDeferred(value)) return [[path, value]];
  if (Array.isArray(value)) return value.flatMap((item, index) => deferredValues(item, `${path}[${index}]`));
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([key, inner]) => deferredValues(inner, path ? `${path}.${key}` : key));
}

/** The fields that contain neither Outputs nor promises. */
export function plainFields(fields: Record<string, unknown>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => deferredValues(value).length === 0));
}
