import { once } from "node:events";
import { connect, createServer } from "node:tls";
import { Login } from "../../../../engine/adapters/kubernetes/login";
import { TestAuthority } from "../etcd/tls-material";

const authority = new TestAuthority("kubernetes");
const { certificate, key } = authority.issue("api", ["IP:10.96.0.1", "IP:fd00::1", "DNS:kubernetes"]);
const server = createServer({ cert: certificate, key }, (socket) => socket.end());

beforeAll(() => once(server.listen(0, "127.0.0.1"), "listening"));
afterAll(() => {
  server.close();
  authority.remove();
});

test.each([
  ["kubernetes", "accepted"],
  ["10.96.0.1", "accepted"],
  ["fd00:0::0001", "accepted"],
  ["fd00::2", "ERR_TLS_CERT_ALTNAME_INVALID"],
  ["other", "ERR_TLS_CERT_ALTNAME_INVALID"],
  ["10.96.0.2", "ERR_TLS_CERT_ALTNAME_INVALID"],
])("with the tls-server-name %s, the handshake through a tunnel is %s", async (name, result) => {
  const { port } = server.address();
  const ca = Buffer.from(authority.ca).toString("base64");
  const cluster = { server: `https://127.0.0.1:${port}`, "certificate-authority-data": ca, "tls-server-name": name };
  const socket = connect({ host: "127.0.0.1", port, ...(await new Login(cluster, {}).credentials()) });
  const outcome = await once(socket, "secureConnect").then(
    () => "accepted",
    ({ code }) => code,
  );
  socket.destroy();
  expect(outcome).toBe(result);
});
