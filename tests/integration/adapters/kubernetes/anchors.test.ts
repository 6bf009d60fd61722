import { execFile, execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createSecureServer } from "node:http2";
import { createServer } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

jest.setTimeout(60_000);

const folder = mkdtempSync(join(tmpdir(), "anchors-"));
const read = (name) => readFileSync(join(folder, name), "utf8");
afterAll(() => rmSync(folder, { recursive: true }));

beforeAll(() => {
  for (const [name, by] of [["root"], ["other"], ["intermediate", "root"], ["server", "intermediate"]]) {
    const signer = by ? ` -CA ${by}.crt -CAkey ${by}.key` : "";
    const args = `req -x509 -newkey ed25519 -nodes -subj /CN=${name} -addext subjectAltName=IP:127.0.0.1 -keyout ${name}.key -out ${name}.crt`;
    execFileSync("openssl", (args + signer).split(" "), { cwd: folder, stdio: "ignore" });
  }
});

/** In a process of its own, because Node reads the system's store once. */
const ASK = `new (require(process.argv[1]).KubeAdapter)({ kubeconfig: process.argv[2] }).release().then(console.log, (error) => console.log(error.message))`;

describe.each([
  ["HTTP/2", createSecureServer],
  ["HTTP/1.1", createServer],
])("an API server below an intermediate CA, over %s", (_, create) => {
  test.each([
    ["intermediate.crt", "other.crt", /^33\n$/],
    [undefined, "root.crt", /^33\n$/],
    ["other.crt", "root.crt", /unable to get local issuer/],
  ])("with %s in the kubeconfig, and %s in the system's store", async (ca, system, answer) => {
    const cert = read("server.crt") + read("intermediate.crt");
    const server = create({ cert, key: read("server.key") }, (_, response) => response.end('{"minor":"33+"}'));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const cluster = {
      server: `https://127.0.0.1:${server.address().port}`,
      "certificate-authority": ca && join(folder, ca),
    };
    const config = {
      "current-context": "c",
      contexts: [{ name: "c", context: { cluster: "k" } }],
      clusters: [{ name: "k", cluster }],
    };
    const args = ["-e", ASK, join(__dirname, "../../../../dist/engine/adapters"), JSON.stringify(config)];
    const asked = promisify(execFile)(process.execPath, args, { env: { SSL_CERT_FILE: join(folder, system) } });
    expect((await asked.finally(() => server.close())).stdout).toMatch(answer);
  });
});
