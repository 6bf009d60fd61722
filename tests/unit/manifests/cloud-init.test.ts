import { createHash, randomBytes } from "node:crypto";
import { gunzipSync } from "node:zlib";
import { parse } from "yaml";
import { parseHosts } from "../../../config";
import { cloudInit, firstBootScript, smallCloudInit } from "../../../manifests";
import { authority } from "../../simulation/world/leaves";

/** Random bytes, which compress no better than keys. */
const pem = (label: string, size: number) =>
  `-----BEGIN ${label}-----\n${randomBytes(size).toString("base64").replace(/.{64}/g, "$&\n")}\n-----END ${label}-----\n`;

function scriptFor(members: number) {
  const hosts = Array.from({ length: members }, (_, i) => ({ name: `etcd-${i}`, address: `10.240.0.${10 + i}` }));
  // The sizes of RSA keys with 2048 bits, which are the default, and of their certificates.
  const leaf = () => ({ certificate: pem("CERTIFICATE", 900), key: pem("PRIVATE KEY", 1220) });
  const material = { ca: authority("ca-a").certificate, leaves: { server: leaf(), peer: leaf(), client: leaf() } };
  return firstBootScript(parseHosts({ hosts, tls: { ca: {} } }).spec, 0, material, "organization/etcd/production id");
}

test.each([1, 3, 7])("the user data of one of %i members with TLS fits into the 16 KB of EC2", (members) => {
  const script = scriptFor(members);
  expect(cloudInit(script).length).toBeGreaterThan(16_384);
  const data = smallCloudInit(script);
  expect(data.length).toBeLessThanOrEqual(16_384);
  const [{ encoding, content }] = parse(data).write_files;
  expect([encoding, String(gunzipSync(Buffer.from(content, "base64")))]).toEqual(["gz+b64", script]);
});

test("user data that fits stays readable", () => {
  expect(smallCloudInit("true")).toBe(cloudInit("true"));
});

// Other bytes would replace users' machines. This fails if another version of fflate gives them.
test("the compressed bytes never change", () => {
  const script = Array.from({ length: 3000 }, (_, line) => `echo ${(line * line) % 977}`).join("\n");
  expect(createHash("sha256").update(smallCloudInit(script)).digest("hex").slice(0, 16)).toMatchInlineSnapshot(
    `"abc6326d0078ce2e"`,
  );
});
