import type * as pulumi from "@pulumi/pulumi";
import { inheritOrigins } from "../arguments/origins";
import { groupAliases } from "../upgrade/aliases";
import type { ChildContext } from "./dynamic";
import { ObjectParent } from "./object-parent";
import { ownChild } from "./own-child";

/** A component under `EtcdCluster` that only groups resources. */
export class ResourceGroup extends ObjectParent {
  /** Options for its children. */
  readonly within: Pick<pulumi.ResourceOptions, "aliases"> & { parent: pulumi.Resource };

  constructor(type: "EtcdIssuer" | "EtcdCertificates" | "EtcdWorkload", { name, parent, first }: ChildContext) {
    super(`etcd:index:${type}`, name, {}, ownChild({ parent }));
    inheritOrigins(this, parent);
    this.within = { parent: this, aliases: groupAliases(parent) };
    // Wait for Identity: if a check fails while this call is pending, Pulumi prints a stack trace below the reason.
    this.registerOutputs(first ? first.urn.apply(() => ({})) : {});
  }
}
