import * as pulumi from "@pulumi/pulumi";
import { partsOf } from "../state/machines";
import { ifPresent } from "./known";

/** Pulumi's SDK has no public way to read the options of a resource that somebody else has declared. */
interface Internals {
  __aliases?: pulumi.Input<string>[];
  __parentResource?: pulumi.Resource;
}

/** The URNs under which the state may have a resource: its own, its aliases, and those that it inherits. */
export async function urnsOf(resource: pulumi.Resource): Promise<string[]> {
  const { __aliases: aliases = [], __parentResource: parent } = resource as unknown as Internals;
  const own = await resolved([resource.urn, ...aliases]);
  if (!parent) return own;
  const [current, ...previous] = (await urnsOf(parent)).map((urn) => ({ urn, ...partsOf(urn) }));
  const inherited = own.map(partsOf).flatMap(({ name, type }) =>
    previous.map((each) => {
      // As Pulumi does, for a child that is named after its parent.
      const renamed = name.startsWith(current!.name) ? each.name + name.slice(current!.name.length) : name;
      return pulumi.createUrn(renamed, type, each.urn);
    }),
  );
  return [...own, ...(await resolved(inherited))];
}

async function resolved(urns: pulumi.Input<string>[]): Promise<string[]> {
  const all = await Promise.all(urns.map((urn) => ifPresent(pulumi.output(urn))));
  // The SDK includes the stack as a parent in aliases, but the engine omits it.
  return all.flatMap((urn) => urn?.replace("::pulumi:pulumi:Stack$", "::") ?? []);
}

/** The URN of a descendant with the same name. `path`: the types down to it, each after a `$`. */
export function urnBelow(urn: string, path: string): string {
  const [stack, project, types, ...names] = urn.split("::");
  return [stack, project, types + path, ...names].join("::");
}
