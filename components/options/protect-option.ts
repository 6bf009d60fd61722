import type * as pulumi from "@pulumi/pulumi";
import { isOwnChild } from "../resources/own-child";
import { internalsOf } from "./internals";
import { warnOfOption } from "./warn";

/** The effective value of the `protect` option for each component. */
const wanted = new WeakMap<pulumi.Resource, boolean | undefined>();

/**
 * Children inherit `protect`, but renewals and routine changes replace or delete children. So a component registers
 * itself without the option, and protects only the children that represent its data.
 */
export class ProtectOption {
  /** The `protect` value that the component set on each of its own children. */
  readonly #chosen = new Map<pulumi.Resource | undefined, boolean | undefined>();
  #isTransformed = false;

  constructor(
    readonly component: pulumi.Resource,
    private readonly given: pulumi.ComponentResourceOptions,
  ) {}

  /** The component's final options. Runs after all other transformations. */
  forComponent(opts: pulumi.ComponentResourceOptions): pulumi.ComponentResourceOptions {
    const { protect: transformed, ...others } = opts;
    // Ignore a parent's `false`: it is often just a default, and must not turn off the cluster's own protection.
    const inherited = internalsOf(opts.parent).__protect || undefined;
    this.#isTransformed = Boolean(transformed);
    wanted.set(this.component, transformed ?? this.given.protect ?? inherited);
    // Set `false` explicitly, because a parent from another process does not reveal whether it is protected.
    return wanted.get(this.component) === undefined ? others : { ...others, protect: false };
  }

  /** Records a child's own `protect` value. Runs before all other transformations. */
  noteChild(child: pulumi.ResourceTransformationArgs): void {
    const { parent, protect } = child.opts;
    if (isOwnChild(child) && (parent === this.component || this.#chosen.has(parent)))
      this.#chosen.set(child.resource, protect);
  }

  /** Runs after all other transformations. Keeps `protect` if one of them set it on this child but not on the component. */
  forChild({ resource, opts }: pulumi.ResourceTransformationArgs): pulumi.ResourceOptions {
    if (this.#chosen.has(resource))
      return this.#isTransformed ? { ...opts, protect: this.#chosen.get(resource) } : opts;
    const inherits = opts.parent === this.component && opts.protect === undefined && hasProtectOption(this.component);
    return inherits ? { ...opts, protect: true } : opts;
  }
}

/** Whether the component is protected by its options, by a parent or by a transformation. */
export function hasProtectOption(component: pulumi.Resource): boolean {
  return Boolean(wanted.get(component));
}

/** Combines the `protect` argument with the `protect` option. If they disagree, the cluster is protected. */
export function protectOf(component: pulumi.Resource, argument: boolean | undefined): boolean | undefined {
  const isOff = argument === false || (argument as unknown) === "false";
  if (!isOff || !hasProtectOption(component)) return argument ?? wanted.get(component);
  warnOfOption(component, {
    path: "etcd:protect",
    value: false,
    rule: "has no effect, because the component has the protect resource option",
    fix: "To destroy the cluster, set that option to false, too",
  });
  return true;
}
