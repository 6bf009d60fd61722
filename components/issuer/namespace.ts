import * as pulumi from "@pulumi/pulumi";
import type { IssuerSpec, ParsedIssuer } from "../../config";
import { noteAssumption } from "../arguments/fixed-values";
import { isDeferred } from "../arguments/inputs";
import type { Args, Reader } from "../arguments/read-args";
import { readingArgsOf } from "../arguments/run-error";
import { knownOf } from "../resources/known";
import { recordedChildren } from "../resources/recorded-children";

/**
 * The namespace of an `EtcdIssuer`, kept known in previews because an unknown namespace would replace the CA. If the
 * `namespace` argument itself is unknown, the last value is used.
 */
export function namespaceOfIssuer(
  resource: pulumi.Resource,
  args: Args,
  { component, parse, decidingOnly }: Reader<ParsedIssuer>,
  resolved: pulumi.Input<ParsedIssuer>,
): pulumi.Input<string> {
  if (!isDeferred(resolved)) return (resolved as ParsedIssuer).spec.namespace;
  const validated = pulumi.output(resolved).apply(({ spec }) => spec.namespace);
  const find = async (): Promise<pulumi.Output<string> | string> => {
    if (!pulumi.runtime.isDryRun() || (await knownOf(validated)).known) return validated;
    const { known, value: namespace } = await knownOf(pulumi.output(args.namespace));
    if (known) return readingArgsOf(component, () => parse(decidingOnly({ ...args, namespace })).spec.namespace);
    const keys = await recordedChildren<{ issuer: IssuerSpec }>(
      resource,
      "pulumi-nodejs:dynamic/etcd:IssuerSecret",
      /^-\d+$/,
    );
    const [last] = keys.map(({ issuer }) => issuer).sort((a, b) => b.generation - a.generation);
    if (last) noteAssumption(component, "namespace", last.namespace);
    return last?.namespace ?? validated;
  };
  return pulumi.output(find() as Promise<string>);
}
