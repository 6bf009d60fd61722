import type { core } from "@pulumi/kubernetes/types/input";
import type * as pulumi from "@pulumi/pulumi";

export interface EtcdClientOptions {
  /** The name of `volume`. A pod that uses two clusters needs two names. Default: `etcd`. */
  volumeName?: string | undefined;
  /** Where `volumeMount` puts the files. Default: `/var/run/` and the name of the volume. */
  mountPath?: string | undefined;
  /** Connect without TLS, which needs `tls.client.alsoPlaintext` as long as the cluster has TLS. Default: false. */
  plaintext?: boolean | undefined;
}

/** What an application needs to connect. A resource that takes any of it waits for the members and for etcd's users. */
export interface EtcdClient {
  /** The URLs to connect to. */
  endpoints: pulumi.Output<string[]>;
  /** The same for clients that use HTTP instead of gRPC. They differ only with `settings.httpPort`. */
  httpEndpoints: pulumi.Output<string[]>;
  /**
   * A volume with `ca.crt`, `tls.crt` and `tls.key`, for a pod in the cluster's namespace. Kubernetes keeps the files up to date.
   * Without TLS, it is empty.
   */
  volume: pulumi.Output<core.v1.Volume>;
  volumeMount: { name: string; mountPath: string; readOnly: true };
  /**
   * The same files as Pulumi secrets, in PEM, for another stack or a chart. **This call puts the private key into the stack's
   * state**, encrypted. A renewed certificate arrives with the next update.
   *
   * @throws RunError if the application has no entry in `tls.clients`.
   */
  files(): EtcdClientFiles;
  /**
   * `files()` in base64, for the `data` of a Secret. With `stringData`, Pulumi's Kubernetes provider fails a saved plan in which a
   * file is not known yet.
   */
  secretData(): EtcdClientFiles;
}

/** By the names of the files. It is no interface, so that it fits a Secret's `data`. */
export type EtcdClientFiles = Record<"ca.crt" | "tls.crt" | "tls.key", pulumi.Output<string>>;
