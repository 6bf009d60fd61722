import type { Ports } from "../../../../engine/ports";
import { peekCa } from "../../../../engine/sources/issuer-ca";
import { certificatesOf } from "../../../../engine/x509/certificate";
import { Authority } from "../../../simulation/world/pki";

const root = Authority.root("root");
const middle = root.intermediate("middle");
const lower = middle.intermediate("lower");
const issuerRef = { name: "ca", kind: "Issuer", apiGroup: "cert-manager.io" };

/** The subjects of the CAs that an issuer with this Secret is expected to return. */
async function peek(secret: { certificate: string; ca?: string }): Promise<string[]> {
  const kube = {
    get: async () => ({ spec: { ca: { secretName: "ca" } } }),
    secretMaterial: async () => ({ key: "", ...secret }),
  };
  const pem = await peekCa({ kube } as unknown as Ports, "data", issuerRef);
  return certificatesOf(pem ?? "").map(({ subject }) => subject);
}

describe("the CA that is read from a CA issuer's Secret is the one that cert-manager will return, for", () => {
  test.each([
    ["a root alone", { certificate: root.certificate }, ["CN=root"]],
    ["a root that is also in ca.crt", { certificate: root.certificate, ca: root.certificate }, ["CN=root"]],
    ["an intermediate with the root in ca.crt", { certificate: middle.certificate, ca: root.certificate }, ["CN=root"]],
    ["a chain up to the root", { certificate: middle.certificate + root.certificate }, ["CN=root"]],
    ["an intermediate alone", { certificate: middle.certificate }, ["CN=middle"]],
    ["two intermediates without a root", { certificate: lower.certificate + middle.certificate }, ["CN=middle"]],
    // cert-manager reads only the first certificate of ca.crt. The root is added for libraries that require one.
    [
      "an intermediate with several certificates in ca.crt",
      { certificate: lower.certificate, ca: middle.certificate + root.certificate },
      ["CN=middle", "CN=root"],
    ],
  ])("%s", async (_, secret, subjects) => {
    expect(await peek(secret)).toEqual(subjects);
  });

  test("an issuer of another type: none", async () => {
    const kube = { get: async () => ({ spec: { vault: {} } }) };
    expect(await peekCa({ kube } as unknown as Ports, "data", issuerRef)).toBeUndefined();
  });
});
