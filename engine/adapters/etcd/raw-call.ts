import type { CallOptions, Client, Metadata } from "@grpc/grpc-js";
import type { Etcd3 } from "etcd3";

interface Connection {
  client: Client;
  metadata: Metadata;
}

/** The client library's connection pool. */
interface Pool {
  withConnection<T>(service: "Maintenance", run: (connection: Connection) => Promise<T>): Promise<T>;
}

/**
 * Calls a method, such as `Maintenance/Status`, with encoded messages. The library keeps the connection open if such a
 * call times out.
 */
export function rawCall(
  client: Etcd3,
  method: string,
  request: Buffer,
  options: CallOptions,
  signal?: AbortSignal,
): Promise<Buffer> {
  const same = (bytes: Buffer) => bytes;
  return overConnection(client, ({ client: grpc, metadata }, resolve, reject) => {
    const path = `/etcdserverpb.${method}`;
    const call = grpc.makeUnaryRequest(path, same, same, request, metadata, options, (error, answer) =>
      error ? reject(error) : resolve(answer ?? Buffer.alloc(0)),
    );
    signal?.addEventListener("abort", () => call.cancel(), { once: true });
  });
}

/** Waits until the connection is established, without calling a method. */
export function connected(client: Etcd3, deadline: number): Promise<void> {
  return overConnection(client, (connection, resolve, reject) => {
    connection.client.waitForReady(deadline, (error) => (error ? reject(error) : resolve()));
  });
}

function overConnection<T>(
  client: Etcd3,
  send: (connection: Connection, resolve: (value: T) => void, reject: (error: Error) => void) => void,
): Promise<T> {
  const { client: pool } = client.maintenance as unknown as { client: Pool };
  return pool.withConnection("Maintenance", (each) => new Promise((resolve, reject) => send(each, resolve, reject)));
}
