import * as pulumi from "@pulumi/pulumi";
import { NAMESPACE } from "../resources/namespace-origin";
import { internalsOf } from "./internals";

export interface DeclaredNamespace {
  resource: pulumi.Resource;
  /** The name of the Pulumi resource. */
  name: string;
  /** Its `metadata.name`, as the program has written it. */
  objectName: unknown;
}

/** By run, because the Automation API runs several programs in one process. */
const declared = new WeakMap<object, DeclaredNamespace[]>();
const retained = new WeakSet<pulumi.Resource>();

/**
 * Notes the Namespaces that the program declares from now on. Only a transformation can see `retainOnDelete`, and it must
 * be registered before the Namespace exists, so the package calls this when it is loaded. It changes no resource.
 */
export function watchNamespaces(): void {
  const run = pulumi.runtime.getStackResource();
  if (!run) return;
  const found: DeclaredNamespace[] = [];
  declared.set(run, found);
  pulumi.runtime.registerStackTransformation(({ resource, type, name, props, opts }) => {
    // A resource with an ID or a URN is only read.
    if (opts.id || opts.urn || (opts.retainOnDelete ?? (opts.parent && retained.has(opts.parent))))
      retained.add(resource);
    if (type === NAMESPACE) found.push({ resource, name, objectName: props.metadata?.name });
    return undefined;
  });
}

/** Lacks the Namespaces of inline programs, and those of components in another process, such as a Helm chart. */
export function declaredNamespaces(): DeclaredNamespace[] {
  return declared.get(pulumi.runtime.getStackResource() ?? declared) ?? [];
}

/** Whether Pulumi leaves the Namespace alone if it is removed from the program, or if the stack is destroyed. */
export function isKept({ resource }: DeclaredNamespace): boolean {
  return retained.has(resource) || internalsOf(resource).__protect === true;
}
