import { generateKeyPairSync, randomBytes } from "node:crypto";
import { utils } from "ssh2";
import {
  findSecrets,
  privateKeysIn,
  type SecretValue,
  secretsOfKubeconfig,
  secretsOfObject,
} from "../../../e2e/harness/evidence/secret-scan";

const pem = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey.export({ type: "pkcs8", format: "pem" });
const key: SecretValue = { name: "key", bytes: Buffer.from(pem) };
const token: SecretValue = { name: "token", bytes: Buffer.from(randomBytes(24).toString("base64url")) };
const password: SecretValue = { name: "password", bytes: Buffer.from('tom&jerry"<3-forever') };
const text = token.bytes.toString();

const encode = (before: string) => Buffer.from(`${before}${text}, and more`).toString("base64");

const LEAKS: [string, string, SecretValue][] = [
  ["a verbatim token", `{"a":"${text}"}`, token],
  ["a token in base64", token.bytes.toString("base64"), token],
  ["a token in base64, after one byte", encode("x"), token],
  ["a token in base64, after two bytes", encode("xy"), token],
  ["a token in base64url", Buffer.from(`xyz${text}`).toString("base64url"), token],
  ["a token in hexadecimal", token.bytes.toString("hex"), token],
  ["a password in Go's JSON", String.raw`tom\u0026jerry\"\u003c3-forever`, password],
  ["a password in JSON within Go's JSON", String.raw`tom\u0026jerry\\\"\u003c3-forever`, password],
  ["a password in Go's JSON within JSON", String.raw`tom\\u0026jerry\\\"\\u003c3-forever`, password],
  ["a verbatim key", String(pem), key],
  ["a key in JSON", JSON.stringify({ key: pem }), key],
  ["a key in JSON within JSON", JSON.stringify(JSON.stringify({ key: pem })), key],
  ["a key in base64", Buffer.from(pem).toString("base64"), key],
  ["a key in base64 within a kubeconfig", Buffer.from(`users: [${pem}]`).toString("base64"), key],
  ["a key with other line ends", String(pem).replaceAll("\n", "\r\n"), key],
  ["a line of a key", String(pem).split("\n")[1]!, key],
];

test.each(LEAKS)("finds %s", (_, leak, secret) => {
  expect(findSecrets(`{"deployment":"${leak}"}`, [secret])).toEqual([
    { secret: secret.name, form: expect.any(String) as string },
  ]);
});

test("finds nothing in a text without secrets", () => {
  const state = JSON.stringify({
    certificate: "-----BEGIN CERTIFICATE-----",
    digest: randomBytes(200).toString("base64"),
  });
  expect(findSecrets(state, [key, token])).toEqual([]);
});

test("ignores short values, which appear by chance", () => {
  expect(findSecrets("true", [{ name: "flag", bytes: Buffer.from("true") }])).toEqual([]);
});

test("certificates in a Secret are not secret", () => {
  const data = Object.fromEntries(
    ["tls.crt", "tls.key", "ca.crt"].map((name) => [name, Buffer.from(name).toString("base64")]),
  );
  expect(secretsOfObject({ metadata: { namespace: "db", name: "leaf" }, data })).toEqual([
    { name: "Secret db/leaf tls.key", bytes: Buffer.from("tls.key") },
  ]);
});

test("keys and tokens of a kubeconfig are secret, verbatim and decoded, in YAML and in JSON", () => {
  const encoded = Buffer.from(pem).toString("base64");
  for (const config of [
    `    client-key-data: ${encoded}\n    token: ${text}\n`,
    `{\n"client-key-data":"${encoded}",\n"token": "${text}"}`,
  ]) {
    const secrets = secretsOfKubeconfig(config);
    expect(secrets.map((secret) => secret.bytes.toString())).toEqual([encoded, String(pem), text]);
  }
});

test("each key of a decrypted state is found once", () => {
  const state = JSON.stringify({ plaintext: JSON.stringify({ key: pem }), again: pem });
  expect(privateKeysIn("key", state).map(({ bytes }) => `${bytes}\n`)).toEqual([pem]);
});

test("the public modulus of an RSA key is no finding, but its private lines are", () => {
  const { privateKey, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const written = String(privateKey.export({ type: "pkcs8", format: "pem" }));
  const rsa = { name: "key", bytes: Buffer.from(written) };
  const der = publicKey.export({ type: "spki", format: "der" });
  expect(findSecrets([0, 1, 2].map((shift) => der.subarray(shift).toString("base64")).join(" "), [rsa])).toEqual([]);
  expect(findSecrets(written.split("\n")[10]!, [rsa])).toHaveLength(1);
});

test("the same holds for a key in the format of OpenSSH", () => {
  const pair = utils.generateKeyPairSync("rsa", { bits: 2048 });
  const ssh = { name: "key", bytes: Buffer.from(pair.private) };
  const blob = Buffer.from(pair.public.split(" ")[1]!, "base64");
  expect(findSecrets([0, 1, 2].map((shift) => blob.subarray(shift).toString("base64")).join(" "), [ssh])).toEqual([]);
  expect(findSecrets(pair.private.split("\n")[15]!, [ssh])).toHaveLength(1);
});
