import * as pulumi from "@pulumi/pulumi";
import { urnBelow } from "./urns";

/**
 * Passes a component's `aliases` on to its children. Pulumi does this itself only while the state lacks the new name,
 * but a refused update without a preview leaves an empty component under that name.
 */
export function withChildAliases(
  type: string,
  name: string,
  opts: pulumi.ComponentResourceOptions = {},
): pulumi.ComponentResourceOptions {
  if (!opts.aliases?.length) return opts;
  const previousUrns = opts.aliases.map((alias) =>
    pulumi.output(alias).apply((known) => {
      if (typeof known === "string") return pulumi.output(known);
      const { parent } = "parent" in known ? known : opts;
      return pulumi.createUrn(known.name ?? name, known.type ?? type, parent, known.project, known.stack);
    }),
  );
  /** The types between the component and each of its descendants. The component itself is transformed first. */
  const paths = new Map<pulumi.Resource | undefined, string>();
  const inherit: pulumi.ResourceTransformation = (child) => {
    const path = paths.size === 0 ? "" : `${paths.get(child.opts.parent)}$${child.type}`;
    paths.set(child.resource, path);
    if (path === "" || !child.name.startsWith(name)) return undefined;
    const inherited = previousUrns.map((urn) =>
      urn.apply((previous) => urnBelow(previous, path) + child.name.slice(name.length)),
    );
    return { props: child.props, opts: { ...child.opts, aliases: [...(child.opts.aliases ?? []), ...inherited] } };
  };
  return { ...opts, transformations: [...(opts.transformations ?? []), inherit] };
}
