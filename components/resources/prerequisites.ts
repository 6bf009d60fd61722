import type * as pulumi from "@pulumi/pulumi";
import type { EtcdSpec, HostsAccess } from "../../config";
import { type DynamicOptions, EtcdDynamicResource } from "./dynamic-base";

interface PrerequisitesArgs {
  /** See `ReadArgs`. */
  awaits: boolean | undefined;
  spec: pulumi.Input<EtcdSpec>;
  /** Only on hosts. */
  access?: pulumi.Input<HostsAccess>;
}

/** Declares the resource that waits for what a cluster needs, if the program may create any of that. */
export function declarePrerequisites(
  name: string,
  { awaits, spec, access }: PrerequisitesArgs,
  opts: DynamicOptions,
): pulumi.Resource[] {
  const provider = access ? "hostPrerequisites" : "prerequisites";
  return awaits ? [new EtcdDynamicResource(provider, "Prerequisites", name, { spec, access }, opts)] : [];
}
