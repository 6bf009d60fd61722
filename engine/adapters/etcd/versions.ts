import type { CallOptions } from "@grpc/grpc-js";
import type { Etcd3 } from "etcd3";
import { minorOf } from "../../../config";
import type { MemberVersions } from "../../ports";
import { decodeAs, encodeAs } from "./messages";
import { rawCall } from "./raw-call";

/** The actions of a DowngradeRequest. */
const ACTIONS = { enable: 1, cancel: 2 };

/** The versions in a member's Status. */
export type StatusVersions = Pick<MemberVersions, "server" | "storage" | "downgradeTo">;

export async function statusVersions(client: Etcd3, options: CallOptions): Promise<StatusVersions> {
  const answer = await rawCall(client, "Maintenance/Status", Buffer.alloc(0), options);
  const { version, storageVersion, downgrade } = decodeAs("Status", answer);
  return {
    server: version,
    storage: storageVersion || undefined,
    downgradeTo: downgrade?.enabled ? downgrade.target : undefined,
  };
}

/**
 * Before 3.7, a member that started from a peer's snapshot has no cluster version in its metrics until it restarts. The
 * storage version follows the cluster version, but 3.5 members do not report one.
 */
export function clusterVersion({ storage, server }: StatusVersions): string | undefined {
  const known = storage ?? (minorOf(server) === "3.5" ? server : undefined);
  return known && minorOf(known);
}

/** Enables a downgrade to a minor release, such as `3.6`. With `undefined` it cancels the enabled downgrade. */
export async function setDowngrade(client: Etcd3, version: string | undefined, options: CallOptions): Promise<void> {
  const request = version ? { action: ACTIONS.enable, version } : { action: ACTIONS.cancel };
  await rawCall(client, "Maintenance/Downgrade", encodeAs("DowngradeRequest", request), options);
}
