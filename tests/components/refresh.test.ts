import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { membership } from "../../components/providers";
import { toWire } from "../../components/state/wire";
import { TestAuthority } from "../rollout/adapters/etcd/tls-material";
import { tlsSpec } from "../world";

jest.setTimeout(30_000);

const authority = new TestAuthority("kubernetes");
const { certificate: cert, key } = authority.issue("127.0.0.1", ["IP:127.0.0.1"]);
const folder = mkdtempSync(join(tmpdir(), "refresh-"));
let status = 0;
const server = createServer({ cert, key }, (_, response) => response.writeHead(status).end("{}"));

beforeAll(async () => {
  await once(server.listen(0, "127.0.0.1"), "listening");
  const cluster = {
    server: `https://127.0.0.1:${server.address().port}`,
    "certificate-authority": authority.caFile,
  };
  const kubeconfig = {
    "current-context": "c",
    contexts: [{ name: "c", context: { cluster: "c", user: "c" } }],
    clusters: [{ name: "c", cluster }],
    users: [{ name: "c", user: { token: "expired" } }],
  };
  process.env.KUBECONFIG = join(folder, "config");
  writeFileSync(process.env.KUBECONFIG, JSON.stringify(kubeconfig));
});

afterAll(() => {
  server.close().closeAllConnections();
  authority.remove();
  rmSync(folder, { recursive: true });
});

const refresh = () => membership.read("data/db", toWire({ resourceUrn: "Membership::db", spec: tlsSpec() }));

test("a refresh that gets no answer about the certificates fails, so that the outputs stay", async () => {
  status = 401;
  await expect(refresh()).rejects.toThrow(/^Kubernetes API server .* Unauthorized/);
});

test("a missing right is an answer, which the outputs name", async () => {
  status = 403;
  expect((await refresh()).props.trust).toEqual([expect.stringMatching(/^not known: .* Forbidden/)]);
});
