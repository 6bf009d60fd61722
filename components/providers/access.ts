import { randomUUID } from "node:crypto";
import { hostname } from "node:os";
import type * as pulumi from "@pulumi/pulumi";
import { settingText } from "../state/provider-settings";
import type { ProviderSettings } from "./connection";

/**
 * The Kubernetes cluster if the program has no explicit provider: `kubernetes:kubeconfig`, `kubernetes:context` and
 * `kubernetes:cluster` of the stack config, else the cluster of kubectl. It is kept in memory and not in inputs,
 * because a kubeconfig contains credentials, and inputs are written to the state.
 */
let access: ProviderSettings = {};
let protectsMigration = false;

/** Must stay synchronous: Pulumi does not wait for it before it calls other methods. */
export function configureAccess(request: pulumi.dynamic.ConfigureRequest): void {
  const setting = (key: keyof ProviderSettings) => {
    const value = settingText(request.config.get(`kubernetes:${key}`));
    return value === undefined ? {} : { [key]: value };
  };
  access = {
    ...setting("kubeconfig"),
    ...setting("context"),
    ...setting("cluster"),
    ...setting("clusterIdentifier"),
    ...setting("deleteUnreachable"),
  };
  // A key without a prefix gets that of the project.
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

/** Names this process in the Lease of a cluster. */
export const holder = `${hostname()}/${process.pid}/${randomUUID().slice(0, 8)}`;
