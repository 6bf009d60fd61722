import type { CallOptions, Client, Metadata } from "@grpc/grpc-js";
import type { Etcd3 } from "etcd3";
import { minorOf } from "../../../config";
import type { MemberVersions } from "../../ports";
import { decodeAs, encodeAs } from "./messages";

/** The actions of a DowngradeRequest. */
const ACTIONS = { enable: 1, cancel: 2 };

/** The versions in a member's Status. */
export type StatusVersions = Pick<MemberVersions, "server" | "storage" | "downgradeTo">;

export async function statusVersions(client: Etcd3, options: CallOptions): Promise<StatusVersions> {
  const answer = await call(client, "Status", Buffer.alloc(0), options);
  const { version, storageVersion, downgrade } = decodeAs("Status", answer);
  return {
    server: version,
    storage: storageVersion || undefined,
    downgradeTo: downgrade?.enabled ? downgrade.target : undefined,
  };
}

/**
 * Before 3.7, the metrics of a member that began with a snapshot of the others lack the cluster version until it restarts. The
 * format of its data follows that version; members of 3.5 do not report one.
 */
export function clusterVersion({ storage, server }: StatusVersions): string | undefined {
  const known = storage ?? (minorOf(server) === "3.5" ? server : undefined);
  return known && minorOf(known);
}

/** Enables a downgrade to a minor release, such as `3.6`. With `undefined` it cancels the enabled downgrade. */
export async function setDowngrade(client: Etcd3, version: string | undefined, options: CallOptions): Promise<void> {
  const request = version ? { action: ACTIONS.enable, version } : { action: ACTIONS.cancel };
  await call(client, "Downgrade", encodeAs("DowngradeRequest", request), options);
}

interface Connection {
  client: Client;
  metadata: Metadata;
}

/** The client library's connection pool. */
interface Pool {
  withConnection<T>(service: "Maintenance", run: (connection: Connection) => Promise<T>): Promise<T>;
}

/** Calls etcd's Maintenance service with encoded messages. */
function call(client: Etcd3, method: string, request: Buffer, options: CallOptions): Promise<Buffer> {
  const { client: pool } = client.maintenance as unknown as { client: Pool };
  const same = (bytes: Buffer) => bytes;
  return pool.withConnection(
    "Maintenance",
    (connection) =>
      new Promise((resolve, reject) => {
        const path = `/etcdserverpb.Maintenance/${method}`;
        connection.client.makeUnaryRequest(path, same, same, request, connection.metadata, options, (error, answer) =>
          error ? reject(error) : resolve(answer ?? Buffer.alloc(0)),
        );
      }),
  );
}
