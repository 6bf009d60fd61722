import type { Project } from "../harness/program/project";

/** What may happen to a resource. */
export const FATES = ["updated", "replaced", "deleted first"] as const;

/**
 * Source text of `from(value)`, which returns the value as an Output of one resource. If the variable FATE changes, that resource
 * meets the fate with which the text begins, and a preview knows none of these Outputs.
 */
export const ORIGIN = `
import * as pulumi from "@pulumi/pulumi";

const origin = new (class extends pulumi.dynamic.Resource {
  declare readonly result: pulumi.Output<string>;
})(
  {
    create: async ({ fate }) => ({ id: fate, outs: { fate, result: "made" } }),
    update: async (_id, _olds, { fate }) => ({ outs: { fate, result: "made" } }),
    diff: async (_id, olds, { fate }) => ({
      changes: olds.fate !== fate,
      replaces: olds.fate === fate || fate.startsWith("updated") ? [] : ["fate"],
      deleteBeforeReplace: fate.startsWith("deleted first"),
    }),
  },
  "origin",
  { fate: process.env.FATE ?? "created", result: undefined },
);
const from = <T>(value: T): pulumi.Output<T> => origin.result.apply(() => value);
`;

interface Plan {
  steps: { op: string; urn: string }[];
}

/** The resources of our components that a preview replaces or deletes, as `Type::name`. Throws if it fails. */
export async function toDelete(project: Project): Promise<string[]> {
  const { steps }: Plan = JSON.parse(await project.pulumi("preview", "--json"));
  return steps
    .filter(({ op, urn }) => /replace|delete/.test(op) && urn.includes("etcd:index:"))
    .map(({ urn }) => /\w+::[^:]+$/.exec(urn)![0]);
}

/** The IDs of the keys and certificates of `tls.ca`. */
export async function keyIds(project: Project): Promise<string[]> {
  const resources: { type: string; id: string }[] = JSON.parse(await project.pulumi("stack", "export")).deployment
    .resources;
  return resources.flatMap(({ type, id }) => (type.startsWith("tls:") ? [id] : [])).sort();
}
