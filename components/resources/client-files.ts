import * as pulumi from "@pulumi/pulumi";
import type { EtcdSpec, LeafAlias } from "../../config";
import { type DynamicOptions, EtcdDynamicResource } from "./dynamic-base";

/** An application's certificate and key, as they are in its Secret after the update. Both are Pulumi secrets. */
export class ClientFiles extends EtcdDynamicResource {
  constructor(name: string, args: { spec: pulumi.Input<EtcdSpec>; alias: LeafAlias }, opts: DynamicOptions) {
    // The provider's check fills these in. It cannot mark a value as secret, but Pulumi keeps a secret input secret.
    const empty = { certificate: pulumi.secret(""), key: pulumi.secret("") };
    super("clientFiles", "ClientFiles", name, { ...args, ...empty }, opts);
  }

  get certificate(): pulumi.Output<string> {
    return pulumi.secret(this.output<string>("certificate"));
  }

  get key(): pulumi.Output<string> {
    return pulumi.secret(this.output<string>("key"));
  }
}
