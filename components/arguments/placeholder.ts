import * as pulumi from "@pulumi/pulumi";

/**
 * Replaces a placeholder with an Output in every string of a value. Only these strings become Outputs, so a preview
 * shows all other differences even if the Output is unknown.
 */
export function filledIn(value: unknown, placeholder: string, output: pulumi.Output<string | undefined>): unknown {
  if (typeof value === "string") {
    return value.includes(placeholder) ? output.apply((known) => value.replace(placeholder, known ?? "")) : value;
  }
  if (Array.isArray(value)) return value.map((item) => filledIn(item, placeholder, output));
  if (typeof value !== "object" || value === null || pulumi.Output.isInstance(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, filledIn(inner, placeholder, output)]));
}
