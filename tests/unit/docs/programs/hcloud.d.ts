/** The part of `@pulumi/hcloud` that the programs use. The package is no dependency of this one. */
declare module "@pulumi/hcloud" {
  import * as pulumi from "@pulumi/pulumi";

  export interface ServerArgs {
    serverType: pulumi.Input<string>;
    image?: pulumi.Input<string>;
    sshKeys?: pulumi.Input<pulumi.Input<string>[]>;
    userData?: pulumi.Input<string>;
  }

  export class Server extends pulumi.CustomResource {
    readonly ipv4Address: pulumi.Output<string>;
    constructor(name: string, args: ServerArgs, opts?: pulumi.CustomResourceOptions);
  }
}
