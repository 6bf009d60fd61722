import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { loadKubeConfig } from "../../../../engine/adapters";
import { ApiClient } from "../../../../engine/adapters/kubernetes/api-client";
import { TestAuthority } from "../etcd/tls-material";

jest.setTimeout(30_000);

let authority: TestAuthority;
let server: Server;
let folder: string;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "exec-plugin-"));
  authority = new TestAuthority("kubernetes");
  const { certificate, key } = authority.issue("127.0.0.1", ["IP:127.0.0.1"]);
  const settings = { cert: certificate, key, ca: authority.ca, requestCert: true };
  // Answers with the name in the client's certificate.
  server = createServer(settings, (request, response) => {
    response.end(JSON.stringify({ user: (request.socket as TLSSocket).getPeerCertificate().subject?.CN }));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
});

afterAll(() => {
  server.closeAllConnections();
  server.close();
  rmSync(folder, { recursive: true });
});

/** A credential plugin that returns another certificate at every call, each expired, and records its request. */
function plugin(names: string[]): string {
  const credentials = names.map((name) => {
    const { certificate, key } = authority.issue(name, [`DNS:${name}`]);
    const status = {
      clientCertificateData: certificate,
      clientKeyData: key,
      expirationTimestamp: "2020-01-01T00:00:00Z",
    };
    return { apiVersion: "client.authentication.k8s.io/v1", kind: "ExecCredential", status };
  });
  credentials.forEach((credential, index) => {
    writeFileSync(join(folder, `${index}.json`), JSON.stringify(credential));
  });
  const path = join(folder, "plugin.sh");
  const script = `#!/bin/sh
cd ${folder}
printf %s "$KUBERNETES_EXEC_INFO" > request
n=$(cat calls 2>/dev/null || echo 0)
echo $((n + 1)) > calls
[ -f $n.json ] || n=${names.length - 1}
cat $n.json
`;
  writeFileSync(path, script, { mode: 0o755 });
  return path;
}

function client(exec: object, prompt = (_: string) => {}): ApiClient {
  const { port } = server.address() as AddressInfo;
  const ca = Buffer.from(authority.ca).toString("base64");
  const kubeconfig = JSON.stringify({
    "current-context": "c",
    contexts: [{ name: "c", context: { cluster: "k", user: "u" } }],
    clusters: [{ name: "k", cluster: { server: `https://127.0.0.1:${port}`, "certificate-authority-data": ca } }],
    users: [{ name: "u", user: { exec: { apiVersion: "client.authentication.k8s.io/v1", ...exec } } }],
  });
  const way = loadKubeConfig({ kubeconfig });
  way.login.prompt = prompt;
  return new ApiClient(way);
}

const whoAmI = async (api: ApiClient) =>
  (await api.request<{ user: string }>({ method: "GET", path: "/", verb: "get", object: "me", once: true })).user;

test("every request uses the plugin's newest certificate", async () => {
  const api = client({ command: plugin(["first", "second"]) });
  expect(await whoAmI(api)).toBe("first");
  expect(await whoAmI(api)).toBe("second");
});

test("a plugin with provideClusterInfo gets the cluster", async () => {
  await whoAmI(client({ command: plugin(["first"]), provideClusterInfo: true, env: [{ name: "A", value: "b" }] }));
  const request = JSON.parse(readFileSync(join(folder, "request"), "utf8"));
  expect(request).toMatchObject({ apiVersion: "client.authentication.k8s.io/v1", kind: "ExecCredential" });
  expect(request.spec.cluster.server).toMatch(/^https:\/\/127\.0\.0\.1:/);
  expect(Buffer.from(request.spec.cluster["certificate-authority-data"], "base64").toString()).toBe(authority.ca);
});

test("a plugin without provideClusterInfo does not get the cluster", async () => {
  await whoAmI(client({ command: plugin(["first"]) }));
  expect(JSON.parse(readFileSync(join(folder, "request"), "utf8")).spec).toEqual({ interactive: false });
});

test("a plugin that waits for a login shows its prompt meanwhile", async () => {
  const answer = join(folder, "answer");
  const script = `printf "enter the code ABC" >&2; until [ -s ${answer} ]; do sleep 0.1; done; ${plugin(["first"])}`;
  await whoAmI(client({ command: "sh", args: ["-c", script] }, (line) => writeFileSync(answer, line)));
  expect(readFileSync(answer, "utf8")).toBe("sh: enter the code ABC");
});

test.each([
  ["echo session expired >&2; exit 1", /plugin sh has failed.*: session expired\. Log in again/],
  ["echo a-token", /: its output is not JSON\. Log in again/],
])("the plugin `%s` is blamed, and not the cluster", async (script, message) => {
  await expect(whoAmI(client({ command: "sh", args: ["-c", script] }))).rejects.toThrow(message);
});
