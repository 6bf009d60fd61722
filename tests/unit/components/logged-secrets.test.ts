import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts, EtcdIssuer } from "../../../components";
import { loggingSdks } from "../../../components/resources/logging-sdks";
import { TemporaryCa } from "../../../engine/x509/temporary-ca";
import { CA_A } from "../manifests/pem";

// Jest's `require.cache` cannot be written, so the cases say which files are loaded.
let mockLoaded: string[] = [];
jest.mock("../../../components/resources/logging-sdks", () => {
  const real = jest.requireActual("../../../components/resources/logging-sdks");
  return { ...real, loggingSdks: () => real.loggingSdks(mockLoaded) };
});
jest.mock("../../../components/cluster/declared", () => ({ declareOnce: () => {} }));
jest.setTimeout(60_000);

const project = mkdtempSync(join(tmpdir(), "pulumi-etcd-sdks-"));
afterAll(() => rmSync(project, { recursive: true }));

/** A copy of the SDK that has only its version. Returns its main file. */
function install(version: string): string {
  const folder = join(project, "node_modules", `uses-${version}`, "node_modules", "@pulumi", "pulumi");
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "package.json"), JSON.stringify({ name: "@pulumi/pulumi", version }));
  writeFileSync(join(folder, "index.js"), "");
  return join(folder, "index.js");
}

describe("the copies of the SDK", () => {
  test.each([
    ["3.99.0", true],
    ["v3.214.0", true],
    ["3.276.0", true],
    ["3.278.0-alpha.x1", true],
    ["3.278.0", false],
    ["3.1000.0", false],
    ["4.0.0", false],
  ])("%s logs secrets: %s", (version, logs) => {
    mockLoaded = [install(version)];
    expect(loggingSdks()).toHaveLength(logs ? 1 : 0);
  });

  test("that of the lock file does not, and one without a package.json is skipped", () => {
    mockLoaded = [require.resolve("@pulumi/pulumi"), "/bundle/@pulumi/pulumi/index.js"];
    expect(loggingSdks()).toEqual([]);
  });

  test("a copy counts once it is loaded, also by an ES module", () => {
    const script = `
      import { loggingSdks } from "./dist/components/resources/logging-sdks.js";
      const before = loggingSdks();
      await import(${JSON.stringify(install("3.250.0"))});
      console.log(JSON.stringify([before, loggingSdks()]));`;
    const printed = execFileSync(process.execPath, ["--input-type=module", "-e", script], {
      cwd: join(__dirname, "../../.."),
    });
    expect(JSON.parse(String(printed))).toEqual([[], [expect.objectContaining({ version: "3.250.0" })]]);
  });
});

/** The warnings about the SDK in one run of a program. */
async function warningsOf(program: () => unknown, recorded: object[] = [], version = "3.276.0"): Promise<string[]> {
  mockLoaded = [install(version)];
  const made = { privateKeyPem: "key", certPem: CA_A, __ownerId: "id", __trustRevision: "1", metadata: { uid: "1" } };
  const newResource = ({ name, inputs }) => ({ id: name, state: { ...made, ...inputs } });
  const call = () => ({ outputs: Object.fromEntries(recorded.map((each, index) => [`urn:${index}`, each])) });
  await pulumi.runtime.setMocks({ newResource, call }, "etcd", "test", false, "acme");
  const warn = jest.spyOn(console, "warn").mockImplementation(() => {});
  await pulumi.runtime.runInPulumiStack(async () => void (await program()));
  await pulumi.runtime.waitForRPCs();
  const printed = warn.mock.calls.map(([text]) => String(text).replace(/\s+/g, " "));
  warn.mockRestore();
  return printed.filter((text) => text.includes("@pulumi/pulumi"));
}

const cluster = (args = {}, opts = {}) => new EtcdCluster("db", { ...args }, opts);
const onHosts = (args = {}) => new EtcdHosts("vms", { hosts: [{ name: "a", address: "10.240.0.10" }], ...args });
const issued = { tls: { issuer: {}, clients: [{ name: "orders" }] } };
const via = (kubeconfig: unknown) => ({ provider: new k8s.Provider("k8s", { kubeconfig: kubeconfig as string }) });
const withUser = (user: object) => ({ users: [{ name: "a", user }] });
const TOKEN = "users:\n- name: a\n  user:\n    token: abc\n";
const plugin = { command: "aws", args: ["eks", "get-token"], env: [{ name: "AWS_PROFILE", value: "a" }] };

async function withCertificates(): Promise<EtcdHosts> {
  const ca = await TemporaryCa.create("CA", Date.now());
  const privateKey = { algorithm: "ECDSA", size: 256 } as const;
  const server = await ca.issue({ commonName: "a", dnsNames: ["a"], ipAddresses: [], privateKey });
  return onHosts({ tls: {}, ca: ca.certificate, certificates: { server } });
}

const KEYS = "private keys";
const KUBECONFIG = "a kubeconfig with credentials";
const SECRETS = "Kubernetes Secrets";

describe("with an SDK that logs secrets", () => {
  test.each([
    ["tls.ca", KEYS, () => cluster({ tls: { ca: {} } })],
    ["files()", KEYS, () => cluster(issued).client("orders").files()],
    ["tls.ca on hosts", KEYS, () => onHosts({ tls: { ca: {} } })],
    ["certificates for hosts", KEYS, withCertificates],
    ["a token in the provider", KUBECONFIG, () => cluster({}, via(pulumi.secret(TOKEN)))],
    ["a key in the provider", KUBECONFIG, () => cluster({}, via(withUser({ "client-key-data": "abc" })))],
    [
      "a secret for the provider's plugin",
      KUBECONFIG,
      () => cluster({}, via(withUser({ exec: { ...plugin, env: [{ name: "AWS_SECRET_ACCESS_KEY", value: "a" }] } }))),
    ],
    ["the provider of an issuer", KUBECONFIG, () => new EtcdIssuer("ca", { namespace: "a" }, via(TOKEN))],
    [
      "a password in a new Secret of another component",
      SECRETS,
      () => {
        const parent = new pulumi.ComponentResource("shop:index:Users", "users");
        new k8s.core.v1.Secret("root", { metadata: { name: "root" }, stringData: { password: "a" } }, { parent });
        cluster({ auth: { secretName: "root" } }, { dependsOn: parent });
      },
    ],
  ])("the first update warns of %s", async (_, secrets, program) => {
    expect(await warningsOf(program)).toEqual([expect.stringContaining(`this stack has ${secrets}, and`)]);
  });

  test.each([
    ["a former CA", KEYS, "tls:index/privateKey:PrivateKey", { privateKeyPem: "-----BEGIN EC PRIVATE KEY-----" }],
    ["a Secret", SECRETS, "kubernetes:core/v1:Secret", {}],
    ["the default provider", KUBECONFIG, "pulumi:providers:kubernetes", { kubeconfig: TOKEN }],
    ["a former provider", KUBECONFIG, "pulumi-nodejs:dynamic/etcd:Rollout", { __connection: { kubeconfig: TOKEN } }],
  ])("a cluster without secrets warns of %s in the state that it reads", async (_, secrets, type, outputs) => {
    expect(await warningsOf(cluster, [{ type, outputs }])).toEqual([expect.stringContaining(`has ${secrets}, and`)]);
  });

  test.each([
    ["no TLS", cluster],
    ["an issuer, and a volume for an application", () => cluster(issued).client("orders").volume],
    ["Secrets that others maintain", () => cluster({ auth: { secretName: "root", enabled: true } })],
    ["the path of a kubeconfig", () => cluster({}, via("/run/secrets/token/kubeconfig"))],
    ["a credential plugin", () => cluster({}, via(withUser({ exec: plugin })))],
    ["hosts without TLS", () => onHosts({ ssh: { privateKeyFile: "~/.ssh/id_ed25519" } })],
  ])("nothing is at stake with %s", async (_, program) => {
    const recorded = [{ type: "pulumi-nodejs:dynamic/etcd:Membership", outputs: { __caBundle: CA_A } }];
    expect(await warningsOf(program, recorded)).toEqual([]);
  });

  const several = () => [cluster({ tls: { ca: {} } }, via(TOKEN)), onHosts({ tls: { ca: {} } })];

  test("several clusters get one warning, which has the copy and the fix", async () => {
    const [warning, ...others] = await warningsOf(several);
    expect(others).toEqual([]);
    expect(warning).toMatch(/3\.276\.0 in \S*uses-3\.276\.0\/node_modules\/@pulumi\/pulumi\./);
    expect(warning).toContain("3.278.0 or later: `npm install @pulumi/pulumi@latest && npm update @pulumi/pulumi`");
  });

  test("the warning ends with the upgrade", async () => {
    expect(await warningsOf(several, [], "3.278.0")).toEqual([]);
  });
});
