import type { core } from "@pulumi/kubernetes/types/input";
import type * as pulumi from "@pulumi/pulumi";

export interface EtcdClientOptions {
  /** The name of the volume. A pod that uses two clusters needs two different names. Default: `etcd`. */
  volumeName?: string | undefined;
  /** Where `volumeMount` mounts the files. Default: `/var/run/<volumeName>`. */
  mountPath?: string | undefined;
  /** Connect without TLS. If the cluster has TLS, this requires `tls.client.alsoPlaintext`. Default: false. */
  plaintext?: boolean | undefined;
}

/** What an application needs to connect. A resource that uses these outputs waits for the members and for etcd's users. */
export interface EtcdClient {
  /** The URLs to connect to. */
  endpoints: pulumi.Output<string[]>;
  /** The URLs for clients that use HTTP instead of gRPC. Same as `endpoints` unless `settings.httpPort` is set. */
  httpEndpoints: pulumi.Output<string[]>;
  /**
   * A volume with `ca.crt`, `tls.crt` and `tls.key`, for a pod in the cluster's namespace. Kubernetes keeps the files up to date.
   * Without TLS, it is empty.
   */
  volume: pulumi.Output<core.v1.Volume>;
  volumeMount: { name: string; mountPath: string; readOnly: true };
  /**
   * The volume's files as Pulumi secrets, in PEM, for another stack or a chart. **This call stores the private key in
   * the stack's state**, encrypted. A renewed certificate is picked up by the next update.
   *
   * @throws RunError if the application has no entry in `tls.clients`.
   */
  files(): EtcdClientFiles;
  /**
   * `files()` in base64, for a Secret's `data`. Prefer this to `stringData`, with which Pulumi's Kubernetes provider
   * rejects a saved plan in which a file is not known yet.
   */
  secretData(): EtcdClientFiles;
}

/** File contents by file name. A type alias rather than an interface, so that it is assignable to a Secret's `data`. */
export type EtcdClientFiles = Record<"ca.crt" | "tls.crt" | "tls.key", pulumi.Output<string>>;
