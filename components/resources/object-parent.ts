import * as pulumi from "@pulumi/pulumi";

const coming = new WeakMap<pulumi.Resource, Promise<unknown>[]>();

export function noteComingChild(parent: pulumi.Resource, child: Promise<unknown>): void {
  coming.set(parent, [...(coming.get(parent) ?? []), child]);
}

/** A component whose Kubernetes objects are declared after its constructor returns. `dependsOn` still includes them. */
export class ObjectParent extends pulumi.ComponentResource {
  protected override async initialize(): Promise<void> {
    // Pulumi calls this before the constructor of the subclass has run.
    await Promise.resolve();
    await Promise.allSettled(coming.get(this) ?? []);
  }
}
