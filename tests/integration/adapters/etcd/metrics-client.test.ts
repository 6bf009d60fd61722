import { Duplex } from "node:stream";
import { setImmediate as tick } from "node:timers/promises";
import { MetricsClient } from "../../../../engine/adapters/etcd/metrics-client";

test("a kept connection that the member has closed gets no request, although it is still writable, as with SSH", async () => {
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
  const read = () => client.read({ namespace: "db", pod: "etcd-0", host: "etcd-0", uid: "1" }, "/metrics", 1000);
  expect([await read(), await read()]).toEqual(["ok", "ok"]);
  connections[0].push(null);
  await tick();
  expect(await read()).toBe("ok");
  expect(connections.map(({ requests }) => requests)).toEqual([2, 1]);
});
