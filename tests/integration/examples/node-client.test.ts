import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { Server, ServerCredentials } from "@grpc/grpc-js";
import { Authority } from "../../simulation/world/pki";

const CLIENT = `
const [module, url, folder] = process.argv.slice(1);
const client = (await import(module)).connect(url, folder);
console.log(await client.maintenance.status().then(() => "connected", ({ message }) => message));
process.exit();`;

const ca = Authority.root("etcd");
const folder = mkdtempSync(join(tmpdir(), "etcd-node-client-"));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ["127.0.0.1", /^connected/],
  ["127.0.0.2", /IP: 127\.0\.0\.1 is not in the cert's list/],
])(
  "at an IP address, the Node client of examples/clients verifies a certificate for localhost and %s",
  async (address, result) => {
    const own = ca.issue("client");
    const files = { "ca.crt": ca.certificate, "tls.crt": own.certificate, "tls.key": own.key };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
    const served = ca.issue("server", { names: { dnsNames: ["localhost"], ipAddresses: [address] } });
    const pair = { cert_chain: Buffer.from(served.certificate), private_key: Buffer.from(served.key) };
    const server = new Server();
    const same = (bytes) => bytes;
    server.register("/etcdserverpb.Maintenance/Status", (_, done) => done(null, Buffer.alloc(0)), same, same, "unary");
    const credentials = ServerCredentials.createSsl(Buffer.from(ca.certificate), [pair], true);
    const port = await promisify(server.bindAsync.bind(server))("127.0.0.1:0", credentials);
    const args = [join(__dirname, "../../../examples/clients/connect.mjs"), `https://127.0.0.1:${port}`, folder];
    const run = promisify(execFile)(process.execPath, ["--input-type=module", "-e", CLIENT, ...args]);
    expect((await run.finally(() => server.forceShutdown())).stdout).toMatch(result);
  },
  60_000,
);
