import { readFileSync, writeFileSync } from "node:fs";
import type { ProcessIdentity } from "../process-identity.ts";
import { cloneId, paths } from "./clone.ts";

/** Values that all local clusters share: each cluster has its own network. */
export const fixed = {
  nodeName: "node-1",
  clusterDomain: "cluster.local",
  /** The pods of all nodes. Each node has a /24 of it. */
  podRange: "10.244.0.0/16",

  serviceSubnet: "10.96.0.0/16",

  /** The default of cert-manager's webhook is the API server's port. */
  webhookPort: 10260,
  vaultPort: 8200,

  cgroup: `pulumi-etcd-${cloneId}`,
  /** At most 15 characters. */
  hostInterface: `petcd-${cloneId}`,
};

/** A node, and what it has of the cluster's addresses. */
export interface Node {
  name: string;
  zone: string;
  address: string;
  podSubnet: string;
  /** Keys of the imported images by name. */
  images: Record<string, string>;
}

/** A further node. It has namespaces of its own within those of the cluster, and reaches all others through the first. */
export interface Worker extends Node {
  /** The first node's end of their link. */
  gateway: string;
  keeper: ProcessIdentity;
}

/** The node with the control plane. */
export function firstNode({ nodeAddress: address, images }: Settings): Node {
  return { name: fixed.nodeName, zone: "zone-1", address, podSubnet: "10.244.0.0/24", images };
}

/** State of a running cluster. */
export interface Settings {
  /** Addresses of the link between machine and cluster. */
  hostAddress: string;
  nodeAddress: string;
  /** The process that holds the cluster's namespaces. When it ends, all others end. */
  keeper?: ProcessIdentity;
  /** The cluster's processes by name. */
  processes: Record<string, ProcessIdentity>;
  /** Keys of the imported images by name. */
  images: Record<string, string>;
  workers?: Worker[];
  volumesOnDisk?: boolean;
  /** The root token of Vault, once that was started. */
  vaultToken?: string;
  /** Whether the cluster has passed its trial. */
  ready?: boolean;
}

export function readSettings(): Settings | undefined {
  try {
    return JSON.parse(readFileSync(paths.settings, "utf8"));
  } catch {
    return undefined; // no cluster, or its start was interrupted before the first process
  }
}

export function writeSettings(settings: Settings): void {
  writeFileSync(paths.settings, `${JSON.stringify(settings, undefined, 2)}\n`);
}
