import * as pulumi from "@pulumi/pulumi";
import type { Dependency } from "../resources/kubernetes-resource";
import { ownChild } from "../resources/own-child";
import { recordedChildren } from "../resources/recorded-children";
import { keptChildren, PROTECTION, settledMark } from "../upgrade/protect";
import { hasProtectOption } from "./protect-option";

interface ProtectionOptions {
  parent: pulumi.Resource;
  dependsOn: Dependency[];
  protect?: boolean | undefined;
}

/**
 * Without a preview, Pulumi deletes everything that no protected resource depends on. So this resource is protected and
 * depends on the component's last resources, which cannot be protected themselves: an update must be able to remove
 * them.
 */
export class Protection extends pulumi.ComponentResource {
  constructor(name: string, opts: ProtectionOptions) {
    super(PROTECTION, name, {}, ownChild({ ...opts, dependsOn: [...opts.dependsOn, ...keptChildren(opts.parent)] }));
    this.registerOutputs(settledMark(opts.parent));
  }
}

/**
 * Declares a Protection if the component has, or once had, the `protect` option. Pulumi can only unprotect a resource
 * that is still declared.
 */
export async function declareProtection(name: string, parent: pulumi.Resource, dependsOn: Dependency[]): Promise<void> {
  const protect = hasProtectOption(parent);
  if (protect || (await recordedChildren(parent, PROTECTION)).length > 0)
    new Protection(name, { parent, dependsOn, protect });
}
