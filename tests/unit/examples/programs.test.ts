import { existsSync, globSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";
import { toWire } from "../../../components/state/wire";
import { CA_A } from "../manifests/pem";

const ROOT = join(__dirname, "../../..");
const EXAMPLES = globSync("examples/*/Pulumi.yaml", { cwd: ROOT }).map((file) => basename(dirname(file)));

interface Declared {
  type: string;
  name: string;
  inputs: Record<string, unknown>;
}

/** Parts of the SDK that its types lack. */
interface Internals {
  runInPulumiStack(program: () => Promise<unknown>): Promise<unknown>;
  waitForRPCs(): Promise<void>;
}

/** Config that an example needs and does not have. */
const CONFIG: Record<string, Record<string, string>> = {
  application: { image: "registry.example.org/orders" },
  "other-namespace": { image: "registry.example.org/orders" },
  "kubernetes-etcd": { sha256: "0123456789ab".padEnd(64, "c") },
};

/** Runs an example as `pulumi up` does; returns its resources. */
async function run(example: string): Promise<Declared[]> {
  const folder = join(ROOT, "examples", example);
  const read = (file: string) => parse(readFileSync(join(folder, file), "utf8"));
  const { name: project, main } = read("Pulumi.yaml") as { name: string; main: string };
  const stackFile = "Pulumi.dev.yaml";
  const { config = {} } = existsSync(join(folder, stackFile)) ? read(stackFile) : {};
  for (const [key, value] of Object.entries(CONFIG[example] ?? {})) config[`${project}:${key}`] = value;

  const declared: Declared[] = [];
  const newResource = ({ type, name, inputs }: pulumi.runtime.MockResourceArgs) => {
    declared.push({ type, name, inputs });
    return { id: `${name}-id`, state: { ...inputs, ...outputsOf(type, name, inputs) } };
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, project, "dev", false, "organization");
  pulumi.runtime.setAllConfig(textOf(config));
  const { runInPulumiStack, waitForRPCs } = pulumi.runtime as unknown as Internals;
  await runInPulumiStack(async () => require(join(folder, main)));
  await waitForRPCs();
  return declared;
}

/** Pulumi passes objects and lists to the program as JSON. */
function textOf(config: Record<string, unknown>): Record<string, string> {
  const text = (value: unknown) => (typeof value === "object" ? JSON.stringify(value) : String(value));
  return Object.fromEntries(Object.entries(config).map(([key, value]) => [key, text(value)]));
}

/** What Kubernetes and the providers add to the inputs, as far as programs use it. */
function outputsOf(type: string, name: string, { metadata }: Record<string, unknown>): object {
  if (type.startsWith("kubernetes:")) return { metadata: { name: `${name}-1a2b3c4d`, ...(metadata as object) } };
  if (type.startsWith("tls:")) return { privateKeyPem: "key", certPem: CA_A, certRequestPem: "request" };
  return toWire({
    ownerId: "the-id",
    trustRevision: "rev1",
    completedAt: "2030-01-01T00:00:00Z",
    settled: CA_A,
    endpoints: ["https://etcd:2379", "https://etcd-0:2379"],
    clientSecretName: "etcd-client-own-cert",
  });
}

const inputsOf = (declared: Declared[], type: string) =>
  declared.filter((each) => each.type.endsWith(`:${type}`)).map(({ inputs }) => inputs);

const programs = new Map<string, Declared[]>();

beforeAll(async () => {
  for (const example of EXAMPLES) programs.set(example, await run(example));
}, 120_000);

test.each(EXAMPLES)("%s declares these resources", (example) => {
  const lines = programs.get(example)!.map(({ type, name }) => `${type.split(":").slice(-1)} ${name}`);
  expect(lines.sort()).toMatchSnapshot();
});

test.each([
  ["cert-manager", [...Array(4).fill("etcd-issuer-ca-1"), "etcd-issuer-root"]],
  ["several-clusters", [...Array(6).fill("shop-ca-1"), "shop-root"]],
])("%s: the certificates are those of the program's issuer", (example, issuers) => {
  const certificates = inputsOf(programs.get(example), "Certificate");
  expect(certificates.map(({ spec }) => spec.issuerRef.name).sort()).toEqual(issuers);
});

test("application: one volume has the CAs and its own certificate", () => {
  const [deployment] = inputsOf(programs.get("application")!, "Deployment");
  const { volumes } = (deployment as { spec: { template: { spec: { volumes: unknown } } } }).spec.template.spec;
  const files = (...names: string[]) => names.map((name) => ({ key: name, path: name }));
  const sources = [
    { configMap: { name: "etcd-trust-bundle", items: files("ca.crt") } },
    { secret: { name: "etcd-client-orders-cert", items: files("tls.crt", "tls.key") } },
  ];
  expect(volumes).toEqual([{ name: "etcd", projected: { defaultMode: 0o644, sources } }]);
});
