import { generateKeyPairSync } from "node:crypto";
import { utils } from "ssh2";
import { ConfigError, parseHosts, parseSpec } from "../../../config";

const pem = String(
  generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey.export({ type: "pkcs8", format: "pem" }),
);
const sshKey = utils.generateKeyPairSync("ed25519").private;
const base64 = (text: string): string => Buffer.from(text).toString("base64");
const hosts = [{ name: "a", address: "10.240.0.10" }];

function errorOf(parse: () => unknown): string {
  try {
    parse();
  } catch (error) {
    if (error instanceof ConfigError) return error.message;
    throw error;
  }
  throw new Error("the config was accepted");
}

// Variables of CI systems often hold a key in base64. An accepted path is stored in the state in plaintext.
test.each([
  ["an OpenSSH key", sshKey],
  ["a key in PEM", pem],
])("%s in base64 is refused as a path, and not shown", (_, key) => {
  const privateKeyFile = base64(key);
  for (const ssh of [{ privateKeyFile }, { jumpHost: { host: "jump.example.org", privateKeyFile } }]) {
    const message = errorOf(() => parseHosts({ hosts, ssh }));
    expect(message).toContain("privateKeyFile: must be the path of a file, not its content");
    expect(message).not.toContain(privateKeyFile.slice(50, 80));
  }
});

test.each([
  ["extraArgs.max-learners", { extraArgs: { "max-learners": pem } }, pem.split("\n")[1]!.slice(0, 40)],
  ["rollout.replace", { rollout: { replace: base64(pem) } }, base64(pem).slice(50, 80)],
])("a rule that refuses a private key in %s does not show it", (path, config, part) => {
  const message = errorOf(() => parseHosts({ hosts, ...config }));
  expect(message).toContain(`etcd:${path}`);
  expect(message).not.toContain(part);
});

test.each(["hunter2", "hun/ter2@x"])("an error shows a URL without its password %s", (password) => {
  const s3 = { bucket: "etcd", endpoint: `https://bob:${password}@s3.example.org/etcd`, secretName: "s3" };
  const message = errorOf(() => parseSpec({ backup: { schedule: "@daily", s3 } }));
  expect(message).toContain('etcd:backup.s3.endpoint = "https://[secret]@s3.example.org/etcd"');
  expect(message).not.toContain("ter2");
});
