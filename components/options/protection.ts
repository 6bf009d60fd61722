import * as pulumi from "@pulumi/pulumi";
import type { Dependency } from "../resources/kubernetes-resource";
import { ownChild } from "../resources/own-child";
import { recordedChildren } from "../resources/recorded-children";
import { keptChildren, PROTECTION, settledMark } from "./formerly-protected";
import { hasProtectOption } from "./protect-option";

interface ProtectionOptions {
  parent: pulumi.Resource;
  dependsOn: Dependency[];
  protect?: boolean | undefined;
}

/**
 * Without a preview, Pulumi deletes everything that no protected resource depends on. This one depends on the last resources
 * of a component. These cannot be protected themselves: an update must be able to remove them.
 */
export class Protection extends pulumi.ComponentResource {
  constructor(name: string, opts: ProtectionOptions) {
    super(PROTECTION, name, {}, ownChild({ ...opts, dependsOn: [...opts.dependsOn, ...keptChildren(opts.parent)] }));
    this.registerOutputs(settledMark(opts.parent));
  }
}

/** For a component that has a Protection only since it has had the option. Pulumi unprotects only what is still declared. */
export async function declareProtection(name: string, parent: pulumi.Resource, dependsOn: Dependency[]): Promise<void> {
  const protect = hasProtectOption(parent);
  if (protect || (await recordedChildren(parent, PROTECTION)).length > 0)
    new Protection(name, { parent, dependsOn, protect });
}
