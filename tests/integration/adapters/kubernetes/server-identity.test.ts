import { X509Certificate } from "node:crypto";
import { Login } from "../../../../engine/adapters/kubernetes/login";
import { TestAuthority } from "../etcd/tls-material";

// As in the releases of Node that match no IPv6 address.
jest.mock("node:tls", () => ({ ...jest.requireActual("node:tls"), checkServerIdentity: () => new Error("no match") }));

const authority = new TestAuthority("kubernetes");
const certificate = new X509Certificate(authority.issue("api", ["IP:fd00::1"]).certificate).toLegacyObject();
afterAll(() => authority.remove());

test.each([
  ["fd00::1", undefined],
  ["fd00:0:0::0001", undefined],
  ["fd00::2", "no match"],
  ["api.example.org", "no match"],
])("the certificate for fd00::1 is checked against %s", async (host, error) => {
  const { checkServerIdentity } = await new Login({ server: "https://[fd00::1]:6443" }, {}).credentials();
  expect(checkServerIdentity(host, certificate)?.message).toBe(error);
});
