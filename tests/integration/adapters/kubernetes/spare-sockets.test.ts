import { once } from "node:events";
import { createServer, get } from "node:https";
import { text } from "node:stream/consumers";
import { SpareSockets } from "../../../../engine/adapters/kubernetes/spare-sockets";
import { eventually } from "../etcd/etcd-process";
import { TestAuthority } from "../etcd/tls-material";

const authority = new TestAuthority("kubernetes");
const { certificate: cert, key } = authority.issue("127.0.0.1", ["IP:127.0.0.1"]);
let [server, spares, sockets] = [];

beforeEach(async () => {
  sockets = [];
  server = createServer({ cert, key }, (request, response) => response.end(String(sockets.indexOf(request.socket))));
  server.on("secureConnection", (socket) => sockets.push(socket));
  await once(server.listen(0, "127.0.0.1"), "listening");
  spares = new SpareSockets({ ca: authority.ca });
});

afterEach(() => {
  for (const socket of sockets) socket.destroy();
  server.close();
});

afterAll(() => authority.remove());

/** Returns which of the server's connections has carried the request. */
async function request() {
  const [response] = await once(get(`https://127.0.0.1:${server.address().port}`, { agent: spares.agent }), "response");
  return Number(await text(response));
}

async function withSpares() {
  spares.isWanted = true;
  await request();
  await eventually(async () => expect(sockets).toHaveLength(7));
}

test("a nearby server gets no spare connections", async () => {
  expect([await request(), await request(), sockets.length]).toEqual([0, 1, 2]);
});

test("a request to a distant server uses a connection that was opened before", async () => {
  await withSpares();
  expect(await request()).toBeLessThan(7);
});

test("a spare connection that the server has closed is not used", async () => {
  await withSpares();
  await Promise.all(sockets.filter(({ closed }) => !closed).map((socket) => once(socket.end(), "close")));
  expect(await request()).toBeGreaterThanOrEqual(7);
});
