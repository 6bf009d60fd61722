import { assertAnonymous, assertNew, scrubbed } from "../../../e2e/harness/program/recorded-state";
import { SCRUBBED, SECRET_KEY, SECRET_MARK } from "../../../unit/components/recorded-state";

const key = "-----BEGIN EC PRIVATE KEY-----\nMHcCAQEE\n-----END EC PRIVATE KEY-----\n";
const certificate = "-----BEGIN CERTIFICATE-----\nMIIB/vm+AAAA\n-----END CERTIFICATE-----\n";

const resource = {
  urn: "urn:pulumi:s::etcd::t::n",
  type: "t",
  custom: true,
  inputs: { key: { [SECRET_KEY]: SECRET_MARK, ciphertext: "v1:abc:def" }, pem: `${certificate}${key}`, list: [key] },
  outputs: { metadata: { name: "n", managedFields: [{ manager: "m" }] } },
};

test("secrets and private keys are scrubbed, certificates are kept", () => {
  const hidden = `-----BEGIN EC PRIVATE KEY-----\n${SCRUBBED}\n-----END EC PRIVATE KEY-----\n`;
  expect(scrubbed([resource])[0]?.inputs).toEqual({
    key: { [SECRET_KEY]: SECRET_MARK, ciphertext: SCRUBBED },
    pem: `${certificate}${hidden}`,
    list: [hidden],
  });
});

test("field managers, timestamps and source positions are left out", () => {
  const exported = { ...resource, created: "2030-01-01T00:00:00Z", sourcePosition: "project:///index.ts#3" };
  const [kept] = scrubbed([exported]);
  expect(Object.keys(kept!)).toEqual(["urn", "type", "custom", "inputs", "outputs"]);
  expect(kept?.outputs).toEqual({ metadata: { name: "n" } });
});

describe("a text is refused if it contains", () => {
  const demand = (text: string, ...names: string[]) => assertAnonymous(text, [], names);

  test("a secret", () => {
    const secret = { name: "Secret db/s tls.key", bytes: Buffer.from("0123456789abcdef") };
    const text = JSON.stringify({ key: secret.bytes.toString("base64") });
    expect(() => assertAnonymous(text, [secret], [])).toThrow("Secret db/s tls.key (base64)");
  });

  test("a name of the machine, except within a word or a certificate", () => {
    expect(() => demand('{"holder":"vm/12/ab"}', "vm")).toThrow("must not contain: vm");
    expect(() => demand('{"path":"/home/me/etcd"}', "/home/me")).toThrow("/home/me");
    expect(() => demand('{"server":"10.0.0.1:6443"}', "10.0.0.1")).toThrow("10.0.0.1");
    expect(() => demand(JSON.stringify({ certificate, name: "kvm" }), "vm")).not.toThrow();
  });
});

test("a fixture is never overwritten", () => {
  expect(() => assertNew(__filename)).toThrow("exists: record into another folder");
  expect(() => assertNew(`${__filename}.json`)).not.toThrow();
});
