import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import type * as pulumi from "@pulumi/pulumi";
import { settingText } from "../state/provider-settings";
import type { ProviderSettings } from "./connection";

/**
 * The Kubernetes cluster to use without an explicit provider: `kubernetes:kubeconfig`, `kubernetes:context` and
 * `kubernetes:cluster` from the stack config, or else kubectl's current context. It is kept in memory because a
 * kubeconfig contains credentials, and inputs are written to the state.
 */
let access: ProviderSettings = {};
let protectsMigration = false;

/** Must stay synchronous: Pulumi does not wait for it before it calls other methods. */
export function configureAccess(request: pulumi.dynamic.ConfigureRequest): void {
  access = {};
  for (const key of ["kubeconfig", "context", "cluster", "clusterIdentifier", "deleteUnreachable"] as const) {
    const value = settingText(request.config.get(`kubernetes:${key}`));
    if (value !== undefined) access[key] = value;
  }
  // A key without a prefix is looked up under the project's name.
  protectsMigration = ["etcd:", ""].some(
    (prefix) =>
      request.config.get(`${prefix}migrate`) !== undefined && request.config.get(`${prefix}protect`) !== "false",
  );
}

/** Whether the stack config has a migration, and has not turned `protect` off. */
export function configProtectsMigration(): boolean {
  return protectsMigration;
}

export function configuredAccess(): ProviderSettings {
  return access;
}

/** Identifies this process as the holder of a cluster's Lease. */
export const holder = `${hostname()}/${process.pid}/${randomUUID().slice(0, 8)}`;
