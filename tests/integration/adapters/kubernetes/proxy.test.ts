import { once } from "node:events";
import { createServer as createProxy, type Server } from "node:http";
import { createServer } from "node:https";
import { type AddressInfo, connect, createServer as createListener, type Socket } from "node:net";
import { loadKubeConfig } from "../../../../engine/adapters";
import { ApiClient } from "../../../../engine/adapters/kubernetes/api-client";
import { proxyFor } from "../../../../engine/adapters/kubernetes/proxy";
import { TestAuthority } from "../etcd/tls-material";

const PROXY = "http://gateway.example.org:3128";
const API = "https://api.example.org:6443";

test.each<[string, NodeJS.ProcessEnv, string, string | undefined]>([
  ["no proxy in the environment", {}, API, undefined],
  ["HTTPS_PROXY for https", { HTTPS_PROXY: PROXY }, API, PROXY],
  ["https_proxy for https", { https_proxy: PROXY }, API, PROXY],
  ["no HTTP_PROXY for https", { HTTP_PROXY: PROXY }, API, undefined],
  ["HTTP_PROXY for http", { HTTP_PROXY: PROXY }, "http://api.example.org", PROXY],
  ["a proxy without a scheme", { HTTPS_PROXY: "gateway.example.org:3128" }, API, PROXY],
  ["no proxy for 127.0.0.1", { HTTPS_PROXY: PROXY }, "https://127.0.0.1:6443", undefined],
  ["no proxy for localhost", { HTTPS_PROXY: PROXY }, "https://localhost:6443", undefined],
  ["no proxy for ::1", { HTTPS_PROXY: PROXY }, "https://[::1]:6443", undefined],
  ["NO_PROXY with *", { HTTPS_PROXY: PROXY, NO_PROXY: "*" }, API, undefined],
  ["NO_PROXY with a name", { HTTPS_PROXY: PROXY, NO_PROXY: "a.org, api.example.org" }, API, undefined],
  ["NO_PROXY with a parent domain", { HTTPS_PROXY: PROXY, NO_PROXY: "example.org" }, API, undefined],
  ["NO_PROXY with a parent domain after a dot", { HTTPS_PROXY: PROXY, no_proxy: ".example.org" }, API, undefined],
  [
    "NO_PROXY with a dot does not match the name itself",
    { HTTPS_PROXY: PROXY, NO_PROXY: ".api.example.org" },
    API,
    PROXY,
  ],
  ["NO_PROXY with the end of a label does not match", { HTTPS_PROXY: PROXY, NO_PROXY: "ple.org" }, API, PROXY],
  ["NO_PROXY with a port", { HTTPS_PROXY: PROXY, NO_PROXY: "api.example.org:6443" }, API, undefined],
  ["NO_PROXY with another port does not match", { HTTPS_PROXY: PROXY, NO_PROXY: "api.example.org:443" }, API, PROXY],
  ["NO_PROXY with a network", { HTTPS_PROXY: PROXY, NO_PROXY: "10.0.0.0/8" }, "https://10.96.0.1", undefined],
  [
    "NO_PROXY with another network does not match",
    { HTTPS_PROXY: PROXY, NO_PROXY: "10.0.0.0/8" },
    "https://192.168.0.1",
    PROXY,
  ],
  ["NO_PROXY with an IPv6 network", { HTTPS_PROXY: PROXY, NO_PROXY: "fd00::/8" }, "https://[fd00::1]", undefined],
  ["NO_PROXY with an address", { HTTPS_PROXY: PROXY, NO_PROXY: "10.96.0.1" }, "https://10.96.0.1", undefined],
  [
    "NO_PROXY with an invalid network does not match",
    { HTTPS_PROXY: PROXY, NO_PROXY: "10.0.0.0/x" },
    "https://10.0.0.1",
    PROXY,
  ],
])("%s", (_, env, server, expected) => {
  expect(proxyFor(server, env)).toBe(expected);
});

describe("an API server behind a proxy", () => {
  let proxy: Server;
  const asked: string[] = [];
  const authority = new TestAuthority("kubernetes");
  const { certificate: cert, key } = authority.issue("api.example.org", ["DNS:api.example.org"]);
  const api = createServer({ cert, key }, (_, response) => response.end("{}"));

  beforeAll(async () => {
    await new Promise<void>((resolve) => api.listen(0, "127.0.0.1", resolve));
    proxy = createProxy().on("connect", (request, socket, head) => {
      asked.push(request.url ?? "");
      const upstream = connect((api.address() as AddressInfo).port, "127.0.0.1", () => {
        socket.write("HTTP/1.1 200 Connection established\r\n\r\n");
        upstream.write(head);
        upstream.pipe(socket).pipe(upstream);
      });
      upstream.on("error", () => socket.destroy());
    });
    await new Promise<void>((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  });

  afterAll(() => {
    for (const server of [api, proxy]) {
      server.closeAllConnections();
      server.close();
    }
    authority.remove();
  });

  function clientBehind(HTTPS_PROXY: string, options = {}): ApiClient {
    const ca = Buffer.from(authority.ca).toString("base64");
    const kubeconfig = JSON.stringify({
      "current-context": "c",
      contexts: [{ name: "c", context: { cluster: "k", user: "u" } }],
      clusters: [{ name: "k", cluster: { server: API, "certificate-authority-data": ca } }],
      users: [{ name: "u", user: { token: "t" } }],
    });
    return new ApiClient(loadKubeConfig({ kubeconfig }, { HTTPS_PROXY }), options);
  }

  const GET = { method: "GET", path: "/", verb: "get", object: "it", once: true } as const;

  test("is reached through the proxy of the environment", async () => {
    await clientBehind(`http://127.0.0.1:${(proxy.address() as AddressInfo).port}`).request(GET);
    expect(asked).toEqual(["api.example.org:6443"]);
  });

  test.each(["http", "socks5"])("times out if the %s proxy never answers", async (scheme) => {
    const sockets: Socket[] = [];
    const silent = createListener((socket) => sockets.push(socket));
    await once(silent.listen(0, "127.0.0.1"), "listening");
    const client = clientBehind(`${scheme}://127.0.0.1:${(silent.address() as AddressInfo).port}`, { timeoutMs: 1000 });
    try {
      await expect(client.request(GET)).rejects.toThrow("no answer within 1000 ms");
    } finally {
      for (const socket of sockets) socket.destroy();
      silent.close();
    }
  });
});
