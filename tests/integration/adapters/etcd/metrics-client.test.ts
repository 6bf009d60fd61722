import { Duplex } from "node:stream";
import { setImmediate as tick } from "node:timers/promises";
import { MetricsClient } from "../../../../engine/adapters/etcd/metrics-client";

function member() {
  const connections = [];
  const connect = async () => {
    const connection = new Duplex({
      read() {},
      write(_chunk, _encoding, done) {
        connection.requests += 1;
        if (!connection.readableEnded) connection.push("HTTP/1.1 200 OK\r\ncontent-length: 2\r\n\r\nok");
        done();
      },
    });
    connections.push(Object.assign(connection, { requests: 0 }));
    return connection;
  };
  const client = new MetricsClient({ connect });
  const pod = { namespace: "db", pod: "etcd-0", host: "etcd-0", uid: "1" };
  return { connections, read: (path = "/metrics") => client.read(pod, path, 1000) };
}

test("another connection is opened only for pages that are read at once, and both are kept", async () => {
  const { connections, read } = member();
  await read("/metrics");
  await read("/readyz");
  expect(connections).toHaveLength(1);
  for (let round = 0; round < 2; round++) await Promise.all([read("/metrics"), read("/readyz")]);
  expect(connections.map(({ requests }) => requests)).toEqual([4, 2]);
});

test("a kept connection that the member has closed gets no request, although it is still writable, as with SSH", async () => {
  const { connections, read } = member();
  expect([await read(), await read()]).toEqual(["ok", "ok"]);
  connections[0].push(null);
  await tick();
  expect(await read()).toBe("ok");
  expect(connections.map(({ requests }) => requests)).toEqual([2, 1]);
});
