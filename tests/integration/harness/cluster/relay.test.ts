import { once } from "node:events";
import { connect, createServer } from "node:net";
import { text } from "node:stream/consumers";
import { lane, startRelay } from "../../../e2e/harness/cluster/relay";

function fakeClock() {
  let time = 0;
  return { now: () => time, sleep: async (ms) => (time += ms) };
}

test("data sent together arrives together and in order, and only the first waits for the handshake", async () => {
  const clock = fakeClock();
  const later = lane(50, 100, clock);
  const arrived = [];
  const send = (name) => later(() => arrived.push(`${name} ${clock.now()}`));
  await Promise.all([send("a"), send("b")]);
  await send("c");
  expect(arrived).toEqual(["a 150", "b 150", "c 200"]);
});

test("the relay delays both ways, counts connections, and passes on their end", async () => {
  const server = createServer((socket) => socket.pipe(socket)).listen(0, "127.0.0.1");
  await once(server, "listening");
  const clock = fakeClock();
  const relay = await startRelay({ host: "127.0.0.1", port: server.address().port }, 100, clock);
  const open = () => connect(relay.port, "127.0.0.1");
  try {
    const first = open();
    first.write("x");
    await once(first, "data");
    expect(clock.now()).toBe(200);
    const long = Array.from({ length: 50_000 }, (_, index) => index).join();
    expect(await text(open().end(long))).toBe(long);
    server.close();
    expect(await text(open())).toBe("");
    expect(relay.connections()).toBe(3);
  } finally {
    server.close();
    await relay.close();
  }
});
