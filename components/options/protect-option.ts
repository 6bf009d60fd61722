import type * as pulumi from "@pulumi/pulumi";
import { isOwnChild } from "../resources/own-child";
import { internalsOf } from "./internals";
import { unprotected } from "./transforms";
import { warnOfOption } from "./warn";

/** What the option says, by component. */
const wanted = new WeakMap<pulumi.Resource, boolean | undefined>();

/**
 * Every child inherits `protect`, but renewals and routine changes replace or delete children. So a component registers itself
 * without the option, and protects only those children that stand for its data.
 */
export class ProtectOption {
  /** What the component has chosen for each of its own children. */
  readonly #chosen = new Map<pulumi.Resource | undefined, boolean | undefined>();
  #isTransformed = false;

  constructor(
    readonly component: pulumi.Resource,
    private readonly given: pulumi.ComponentResourceOptions,
  ) {}

  /** After all transformations. */
  forComponent({ type, name, opts }: pulumi.ResourceTransformationArgs): pulumi.ComponentResourceOptions {
    const { protect: transformed, ...others } = opts;
    // A parent's `false` is often a mere default, and does not lift the cluster's own.
    const inherited = internalsOf(opts.parent).__protect || undefined;
    this.#isTransformed = Boolean(transformed);
    wanted.set(this.component, transformed ?? this.given.protect ?? inherited);
    // A parent from another process does not tell whether it is protected.
    if (!inherited) return wanted.get(this.component) === undefined ? others : { ...others, protect: false };
    return unprotected({ type, name }, others);
  }

  /** Before all transformations. */
  noteChild(child: pulumi.ResourceTransformationArgs): void {
    const { parent, protect } = child.opts;
    if (isOwnChild(child) && (parent === this.component || this.#chosen.has(parent)))
      this.#chosen.set(child.resource, protect);
  }

  /** After all transformations. One that protects single children, and not the component, means them. */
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

/** The argument `protect`, together with the option. If they disagree, the cluster is protected. */
export function protectOf(component: pulumi.Resource, argument: boolean | undefined): boolean | undefined {
  const isOff = argument === false || (argument as unknown) === "false";
  if (!isOff || !hasProtectOption(component)) return argument ?? wanted.get(component);
  warnOfOption(component, {
    path: "etcd:protect",
    value: false,
    rule: "has no effect, because the component has the resource option protect",
    fix: "To destroy the cluster, set that option to false, too",
  });
  return true;
}
