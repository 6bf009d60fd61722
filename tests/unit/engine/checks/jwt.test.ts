import { generateKeyPairSync } from "node:crypto";
import { classify } from "../../../../config";
import { jwtProblems } from "../../../../engine/checks/jwt";
import { Cluster } from "../../../../engine/cluster";
import { finalStage, renderWorkload } from "../../../../manifests";
import { plainSpec } from "../../../simulation/world";

const specOf = (more = {}, rest = {}) =>
  plainSpec(3, { auth: { secretName: "root", jwt: { secretName: "tokens", key: "a.pem", ...more } }, ...rest });

const { privateKey: rsa, publicKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
const RSA = rsa.export({ type: "pkcs1", format: "pem" });
const EC = generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey.export({ type: "sec1", format: "pem" });
const LOCKED = { format: "pem", cipher: "aes-128-cbc", passphrase: "secret" };

async function judge(signMethod: string, entries?: Record<string, string>): Promise<string> {
  const data = Object.fromEntries(
    Object.entries(entries ?? {}).map(([k, v]) => [k, Buffer.from(v).toString("base64")]),
  );
  const kube = { get: async () => entries && { data } };
  const problems = await jwtProblems(new Cluster({ kube }, specOf({ signMethod })));
  return problems.map(({ rule, fix }) => `${rule}. ${fix}`).join();
}

test.each([
  ["RS256", RSA],
  ["PS512", rsa.export({ type: "pkcs8", format: "pem" })],
  ["RS256", `Bag Attributes\r\n${RSA.replaceAll("\n", "\r\n")}`],
  ["ES256", EC],
  ["HS256", "any text"],
])("%s works with key %#", async (method, key) => expect(await judge(method, { "a.pem": key })).toBe(""));

test.each([
  ["RS256", EC, "type prime256v1, but RS256 needs rsa"],
  ["ES256", RSA, "type rsa, but ES256 needs prime256v1"],
  ["ES384", EC, "ES384 needs secp384r1"],
  ["RS256", `\ufeff${RSA}`, "must begin with a private key"],
  ["ES256", `-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n${EC}`, "must begin with"],
  ["RS256", publicKey.export({ type: "spki", format: "pem" }), "must begin with a private key"],
  ["RS256", rsa.export({ type: "pkcs8", ...LOCKED }), "without a passphrase"],
  ["RS256", rsa.export({ type: "pkcs1", ...LOCKED }), "has a passphrase"],
  ["RS256", RSA.slice(0, 300), "damaged"],
  ["HS256", "", "has nothing under this name"],
])("%s is refused with key %#", async (method, key, text) => {
  const found = await judge(method, { "a.pem": key });
  expect(found).toContain(text);
  expect(found).not.toContain("MII");
});

test("a missing Secret or entry is named", async () => {
  expect(await judge("RS256")).toContain("Secret data/tokens does not exist");
  expect(await judge("RS256", { "b.pem": RSA })).toContain("Choose from its entries: b.pem");
});

test("members mount the entry where the flag names it", () => {
  const spec = specOf({ ttl: "10m" });
  const { containers, volumes } = renderWorkload(spec, { stage: finalStage(spec) }).spec.template.spec;
  expect(containers[0].args).toContain("--auth-token=jwt,priv-key=/var/run/etcd/jwt/key,sign-method=RS256,ttl=10m");
  expect(containers[0].volumeMounts).toContainEqual({
    name: "pulumi-etcd-jwt",
    mountPath: "/var/run/etcd/jwt",
    readOnly: true,
  });
  expect(volumes).toMatchObject([
    { name: "pulumi-etcd-jwt", secret: { secretName: "tokens", items: [{ key: "a.pem", path: "key" }] } },
  ]);
});

test("another Secret restarts the members, and the flag cannot be set twice", () => {
  expect(classify(specOf(), specOf({ secretName: "next" })).kind).toBe("template");
  expect(() => specOf({}, { extraArgs: { "auth-token": "simple" } })).toThrow("cannot be combined with etcd:auth.jwt");
});
