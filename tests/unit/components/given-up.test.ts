import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { membership, rollout } from "../../../components/providers";
import { toWire } from "../../../components/state/wire";
import { provesAbsence } from "../../../engine/adapters/kubernetes/absence";
import { FakeApiServer, failure, type Reply } from "../../integration/adapters/kubernetes/fake-api-server";
import { plainSpec } from "../../simulation/world/specs";

// An API server gets seconds to come back. Here it gets one.
jest.mock("../../../engine/adapters/kubernetes/absence", () => {
  const actual = jest.requireActual("../../../engine/adapters/kubernetes/absence");
  return { ...actual, isAbsent: (server: object) => actual.isAbsent(server, 1000) };
});

const FAILING_LOGIN = { exec: { command: process.execPath, args: ["-e", "process.exit(1)"] } };

function kubeconfigOf(cluster: object, user: object = { token: "t" }): string {
  const contexts = [{ name: "c", context: { cluster: "k", user: "u" } }];
  return JSON.stringify({
    "current-context": "c",
    contexts,
    clusters: [{ name: "k", cluster }],
    users: [{ name: "u", user }],
  });
}

function outputs(kubeconfig: string): object {
  const config: Record<string, string> = {
    "kubernetes:kubeconfig": kubeconfig,
    "kubernetes:deleteUnreachable": "true",
  };
  rollout.configure({ config: { get: (key: string) => config[key] } } as never);
  return toWire({ spec: plainSpec(), resourceUrn: "Rollout::db" });
}

const refresh = (kubeconfig: string): Promise<unknown> => rollout.read("data/db", outputs(kubeconfig));
const KEPT = /stays in the state.*pulumi up.*pulumi state delete/s;

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

let api: FakeApiServer;
beforeEach(() => {
  api = new FakeApiServer();
  return api.start();
});
afterEach(() => api.stop());

test.each<[string, Reply]>([
  ["refuses the token", failure(401, "Unauthorized")],
  ["is behind a gateway that refuses", failure(403, "denied")],
  ["is overloaded", failure(429, "later")],
  ["restarts behind a load balancer", failure(503, "no upstream")],
  ["breaks the connection", { reset: true }],
])("a server that %s stays in the state", async (_, reply) => {
  api.on("GET", "/version", reply);
  await expect(refresh(api.kubeconfig)).rejects.toThrow(KEPT);
});

test.each<[string, () => string | Promise<string>]>([
  ["a login that fails", () => kubeconfigOf({ server: api.address }, FAILING_LOGIN)],
  ["a missing kubeconfig", () => "/nonexistent/kubeconfig"],
  ["a TLS error", () => kubeconfigOf({ server: api.address.replace("http:", "https:") })],
  [
    "a proxy that is down",
    async () => kubeconfigOf({ server: api.address, "proxy-url": `http://127.0.0.1:${await freePort()}` }),
  ],
  [
    "a proxy that refuses",
    async () => kubeconfigOf({ server: `https://127.0.0.1:${await freePort()}`, "proxy-url": api.address }),
  ],
])("%s drops nothing", async (_, kubeconfig) => {
  await expect(refresh(await kubeconfig())).rejects.toThrow(KEPT);
});

test("a server that comes back in time stays in the state", async () => {
  const port = await freePort();
  const server = createServer((socket) => socket.destroy());
  const timer = setTimeout(() => server.listen(port, "127.0.0.1"), 400);
  await expect(refresh(kubeconfigOf({ server: `http://127.0.0.1:${port}` })))
    .rejects.toThrow(KEPT)
    .finally(() => [clearTimeout(timer), server.close()]);
});

test.each([
  ["a token", undefined],
  ["a login that has gone with it", FAILING_LOGIN],
])("a server that is gone is forgotten, with %s", async (_, user) => {
  const kubeconfig = kubeconfigOf({ server: `https://127.0.0.1:${await freePort()}` }, user);
  expect(await refresh(kubeconfig)).toEqual({ id: "", props: {} });
  await expect(rollout.delete("data/db", outputs(kubeconfig))).resolves.toBeUndefined();
});

test("a destroy without a login ends before Pulumi forgets the workload", async () => {
  const last = outputs(kubeconfigOf({ server: api.address }, FAILING_LOGIN));
  await expect(membership.delete("data/db", last)).rejects.toThrow(KEPT);
});

test.each([
  [["ENOTFOUND"], true],
  [["ECONNREFUSED", "EADDRNOTAVAIL"], true],
  [["ECONNREFUSED", "ETIMEDOUT"], false],
  [["EAI_AGAIN"], false],
  [["ENETUNREACH"], false],
  [["EHOSTUNREACH"], false],
])("whether %j proves that a server is gone", (codes, proves) => {
  const errors = codes.map((code) => Object.assign(new Error(), { code }));
  expect(provesAbsence(errors.length > 1 ? new AggregateError(errors) : errors[0]!)).toBe(proves);
});
