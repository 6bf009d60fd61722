import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createSecureServer } from "node:http2";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { loadKubeConfig, Memory } from "../../../../engine/adapters";
import { ApiClient } from "../../../../engine/adapters/kubernetes/api-client";
import { TestAuthority } from "../etcd/tls-material";

jest.setTimeout(30_000);

const authority = new TestAuthority("kubernetes");
const { certificate: cert, key } = authority.issue("127.0.0.1", ["IP:127.0.0.1"]);
const GET = { method: "GET", path: "/", verb: "get", object: "it" };
let server: ReturnType<typeof createSecureServer>;
let folder = "";
let sessions = [];
let requests = [];
let answer = () => {};

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "connections-"));
  [sessions, requests] = [[], []];
  answer = (_, response) => response.end("{}");
  server = createSecureServer({ cert, key }, (request, response) => {
    requests.push(request.headers);
    answer(request.resume(), response);
  }).on("session", (session) => sessions.push(session));
  await once(server.listen(0, "127.0.0.1"), "listening");
});

afterEach(() => {
  for (const session of sessions) session.destroy();
  server.close();
  rmSync(folder, { recursive: true });
});

afterAll(() => authority.remove());

const write = (name, content) => writeFileSync(join(folder, name), content, { mode: 0o700 });

function client(user = {}, options = {}, saved = (text) => text) {
  const cluster = { server: `https://127.0.0.1:${server.address().port}`, "certificate-authority": "ca.crt" };
  const contexts = [{ name: "c", context: { cluster: "c", user: "c" } }];
  write("ca.crt", authority.ca);
  write(
    "config",
    saved(
      JSON.stringify({
        "current-context": "c",
        contexts,
        clusters: [{ name: "c", cluster }],
        users: [{ name: "c", user }],
      }),
    ),
  );
  return new ApiClient(loadKubeConfig({ kubeconfig: join(folder, "config") }), options);
}

test("requests share one connection, side by side and in a row", async () => {
  const api = client();
  await Promise.all(Array.from({ length: 20 }, () => api.request(GET)));
  await api.request({ ...GET, method: "DELETE", body: { a: 1 } });
  expect([requests.length, sessions.length]).toEqual([21, 1]);
});

test("answers are compressed, and one that is cut off is asked for again", async () => {
  const packed = gzipSync('{"a":"ä"}');
  answer = (_, response) =>
    response.writeHead(200, { "content-encoding": "gzip" }).end(requests.length > 1 ? packed : packed.subarray(0, 15));
  expect(await client().request(GET)).toEqual({ a: "ä" });
  expect(requests.map((headers) => headers["accept-encoding"])).toEqual(["gzip", "gzip"]);
});

test.each([
  ["breaks", ({ stream }) => stream.session.destroy()],
  [
    "breaks in the middle of an answer",
    ({ stream }, response) => response.write('{"a', () => stream.session.destroy()),
  ],
  ["no longer answers", () => {}],
])("a kept connection that %s is replaced", async (_, fault) => {
  const api = client({}, { timeoutMs: 1000 });
  await api.request(GET);
  answer = (request, response) =>
    request.stream.session === sessions[0] ? fault(request, response) : response.end('{"a":1}');
  expect(await api.request(GET)).toEqual({ a: 1 });
  expect(sessions).toHaveLength(2);
});

test("a connection that the server has ended costs no attempt", async () => {
  const api = client();
  await api.request(GET);
  await new Promise((resolve) => sessions[0].close(resolve));
  expect(await api.request({ ...GET, once: true })).toEqual({});
});

test("a 502 of a proxy is tried again", async () => {
  answer = (_, response) => response.writeHead(requests.length === 1 ? 502 : 200).end("{}");
  expect(await client().request(GET)).toEqual({});
});

test("with a memory, a read is made once until something is written; a failure is not kept", async () => {
  const api = client({}, { memory: new Memory() });
  answer = (_, response) => response.writeHead(requests.length === 1 ? 400 : 200).end(`[${requests.length}]`);
  await expect(api.request(GET)).rejects.toThrow("400");
  (await api.request(GET)).push("changed by its reader");
  expect(await api.request(GET)).toEqual([2]);
  await api.request({ ...GET, method: "DELETE" });
  expect(await api.request(GET)).toEqual([4]);
});

test("with a memory, a read that was denied is not sent again until the memory is cleared", async () => {
  const memory = new Memory();
  const api = client({}, { memory });
  answer = (_, response) => response.writeHead(requests.length === 1 ? 403 : 200).end("{}");
  await expect(api.request(GET)).rejects.toThrow("403");
  await expect(api.request(GET)).rejects.toThrow("403");
  memory.forget();
  expect(await api.request(GET)).toEqual({});
  expect(requests).toHaveLength(2);
});

describe("what kubectl accepts in a kubeconfig", () => {
  const tokens = () => requests.map(({ authorization }) => authorization);

  test("tokenFile is read for each request, and never turns into an anonymous call", async () => {
    const api = client({ tokenFile: "token" });
    await expect(api.request(GET)).rejects.toThrow(/tokenFile .*token has no token/);
    for (const token of ["first\n", "second\r\n"]) {
      write("token", token);
      await api.request(GET);
    }
    expect(tokens()).toEqual(["Bearer first", "Bearer second"]);
  });

  test("a plugin beside the file runs once for many requests, and again after a 401", async () => {
    write("plugin", `#!/bin/sh\ncd ${folder}; printf x >>runs; printf '{"status":{"token":"%s"}}' "$(cat runs)"`);
    const api = client({ exec: { command: "./plugin" } });
    await Promise.all([api.request(GET), api.request(GET)]);
    answer = ({ headers }, response) => response.writeHead(headers.authorization === "Bearer x" ? 401 : 200).end("{}");
    await api.request(GET);
    expect(tokens()).toEqual(["Bearer x", "Bearer x", "Bearer x", "Bearer xx"]);
    expect(readFileSync(join(folder, "runs"), "utf8")).toBe("xx");
  });

  test("impersonation, with a header for each group", async () => {
    let groups = [];
    answer = ({ rawHeaders }, response) => {
      groups = rawHeaders.filter((_, index) => rawHeaders[index - 1] === "impersonate-group");
      response.end("{}");
    };
    await client({
      as: "ci",
      "as-uid": "7",
      "as-groups": ["a", "b"],
      "as-user-extra": { "example.org/scope": ["x"] },
    }).request(GET);
    expect(requests[0]).toMatchObject({
      "impersonate-user": "ci",
      "impersonate-uid": "7",
      "impersonate-extra-example.org%2fscope": "x",
    });
    expect(groups).toEqual(["a", "b"]);
  });

  test("a file in UTF-8 with a byte order mark", async () => {
    await client({ token: "t" }, {}, (text) => `\ufeff${text}\r\n`).request(GET);
    expect(tokens()).toEqual(["Bearer t"]);
  });
});

test("a kubeconfig in UTF-16 is refused with the cause", () => {
  expect(() => client({}, {}, (text) => Buffer.from(`\ufeff${text}`, "utf16le"))).toThrow(
    /config cannot be read: it is not UTF-8 .*UTF-16.*save it as UTF-8/,
  );
});

test("a watch ends at its first bytes, and leaves the connection to the next request", async () => {
  const api = client();
  answer = (_, response) => response.write("{");
  await api.request({ ...GET, untilData: true, once: true });
  answer = (_, response) => response.end("{}");
  expect([await api.request(GET), sessions.length]).toEqual([{}, 1]);
});
