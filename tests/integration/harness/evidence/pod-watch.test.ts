import { once } from "node:events";
import { createServer, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { KubeConfig } from "@kubernetes/client-node";
import type { Kube } from "../../../e2e/harness/cluster/kube";
import { NamespaceWatch } from "../../../e2e/harness/evidence/pod-watch";

const pod = (name: string, uid: string, resourceVersion: string) => ({
  metadata: { name, uid, resourceVersion, labels: { "app.kubernetes.io/component": "member" } },
});

/** What the API server lists, one after the other. */
const lists = [
  { version: "5", items: [pod("etcd-0", "a", "3"), pod("etcd-1", "b", "4")] },
  { version: "9", items: [pod("etcd-0", "a", "3"), pod("etcd-1", "c", "8")] },
];

let server: Server;

/** It has forgotten the events after the first list, as after many changes of other pods. */
function answer(url: string, response: ServerResponse): void {
  response.writeHead(200, { "Content-Type": "application/json" });
  const isExpired = url.includes("/pods?") && url.includes("resourceVersion=5");
  if (isExpired)
    response.end(`${JSON.stringify({ type: "ERROR", object: { kind: "Status", code: 410, metadata: {} } })}\n`);
  else response.flushHeaders();
}

beforeAll(async () => {
  server = createServer(({ url = "" }, response) => answer(url, response)).listen(0, "127.0.0.1");
  await once(server, "listening");
});

afterAll(() => {
  server.closeAllConnections();
  server.close();
});

test("a watch whose last event the API server has forgotten goes on from a new list, without a gap", async () => {
  const config = new KubeConfig();
  const { port } = server.address() as AddressInfo;
  config.loadFromClusterAndUser({ name: "x", server: `http://127.0.0.1:${port}`, skipTLSVerify: true }, { name: "x" });
  const left = [...lists];
  const snapshot = async (_: string, kind: string) => (kind === "Pod" && left.shift()) || { version: "1", items: [] };
  const watch = new NamespaceWatch({ config, snapshot } as unknown as Kube, "data");
  await watch.start();
  for (const end = Date.now() + 5000; Date.now() < end && watch.pods.length < 4;)
    await new Promise((resolve) => setTimeout(resolve, 20));
  watch.stop();
  expect(watch.gap).toBeUndefined();
  expect(watch.pods.map(({ pod: { name, uid }, gone }) => `${name} ${uid}${gone ? " gone" : ""}`)).toEqual([
    "etcd-0 a",
    "etcd-1 b",
    "etcd-1 b gone",
    "etcd-1 c",
  ]);
});
