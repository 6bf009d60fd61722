import type * as pulumi from "@pulumi/pulumi";
import type { EtcdSpec, IssuerSpec } from "../../config";
import { type DynamicOptions, EtcdDynamicResource } from "./dynamic-base";

/* Resources that only refuse to be deleted, which stops Pulumi before it deletes anything that they depend on. */

interface OwnershipArgs {
  place: pulumi.Input<Pick<EtcdSpec, "name" | "namespace" | "workload">>;
  owner: pulumi.Input<string>;
}

/** Refuses once another stack has adopted the cluster. */
export class Ownership extends EtcdDynamicResource {
  constructor(name: string, args: OwnershipArgs, opts: DynamicOptions) {
    super("ownership", "Ownership", name, { ...args }, opts);
  }
}

interface IssuerUseArgs extends Pick<IssuerSpec, "kind"> {
  namespace: pulumi.Input<string>;
  secretName: string;
}

/** Refuses while a cluster gets its certificates from the issuer. */
export class IssuerUse extends EtcdDynamicResource {
  constructor(name: string, args: IssuerUseArgs, opts: DynamicOptions) {
    super("issuerUse", "IssuerUse", name, { ...args }, opts);
  }
}
