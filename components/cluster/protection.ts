import * as pulumi from "@pulumi/pulumi";

/**
 * Without a preview, Pulumi deletes everything that no protected resource depends on. This one depends on the last resources
 * of a cluster. These cannot be protected themselves: an update must be able to remove them.
 */
export class Protection extends pulumi.ComponentResource {
  constructor(name: string, opts: pulumi.ComponentResourceOptions) {
    super("etcd:index:Protection", name, {}, opts);
    this.registerOutputs();
  }
}
