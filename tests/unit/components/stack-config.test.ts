import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts, readStackConfig } from "../../../components";
import { fromWire } from "../../../components/state/wire";

beforeAll(() =>
  pulumi.runtime.setMocks({ newResource: () => ({ id: "", state: {} }), call: () => ({}) }, "etcd", "dev"),
);

const WANTED = { "etcd:replicas": "3", "etcd:tls": '{"issuerRef":{"name":"ca"}}', "kubernetes:context": "dev" };

test("reads only the project's config, and parses objects", () => {
  pulumi.runtime.setAllConfig(WANTED);
  expect(readStackConfig()).toEqual({ replicas: "3", tls: { issuerRef: { name: "ca" } } });
});

test("refuses a secret value by its key, without the value", () => {
  pulumi.runtime.setAllConfig({ ...WANTED, "etcd:extraEnv": '[{"name":"A","value":"s3cret"}]' }, [
    "etcd:extraEnv",
    "kubernetes:context",
  ]);
  expect(() => readStackConfig()).toThrow(pulumi.RunError);
  expect(() => readStackConfig()).toThrow(/^etcd:extraEnv = \[secret\]: must not be a secret/);
  expect(() => readStackConfig()).not.toThrow(/s3cret|kubernetes:context/);
});

test("in a project named etcd, every key reaches the component unless it is ignored", () => {
  pulumi.runtime.setAllConfig({ "etcd:domain": "a.test", "etcd:token": "t" }, ["etcd:token"]);
  expect(readStackConfig({ ignore: ["token"] })).toEqual({ domain: "a.test" });
  expect(() => readStackConfig({ ignore: "token" as never })).toThrow(/ignore }\): must be a list of keys/);
});

describe("in a project named shop", () => {
  const { waitForRPCs } = pulumi.runtime as unknown as { waitForRPCs: () => Promise<void> };
  const warn = jest.spyOn(require("@pulumi/pulumi/log"), "warn").mockResolvedValue(undefined);
  const warnings = (): string[] => warn.mock.calls.map(([text]) => String(text).replace(/\s+/g, " "));
  let made: pulumi.runtime.MockResourceArgs[];

  async function configure(config: Record<string, string>, secrets: string[] = []): Promise<void> {
    made = [];
    warn.mockClear();
    const newResource = (args: pulumi.runtime.MockResourceArgs): { id: string; state: object } => {
      made.push(args);
      return { id: "id", state: args.inputs };
    };
    await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "shop", "dev");
    pulumi.runtime.setAllConfig(config, secrets);
  }

  test.each([
    [90, []],
    [100, [expect.stringMatching(/has 101 KiB.*limits.md#a-long-stack-config/)]],
  ])("only a config near the length that Pulumi can pass gets a warning: %i KiB", async (size, expected) => {
    await configure({ "shop:notes": "a".repeat(size * 1024) });
    readStackConfig();
    expect(warnings()).toEqual(expected);
  });

  test("a key with the prefix etcd gets a warning, and is not applied, which would restart members", async () => {
    await configure({ "shop:replicas": "1", "etcd:tls": '{"issuer":{}}', "etcd:replica": "s3cret", "etcd:other": "1" });
    expect(readStackConfig()).toEqual({ replicas: "1" });
    expect(warnings()).toEqual([
      'etcd:tls: has no effect, because this project is named shop. To apply it, rename it to shop:tls in the stack config. If your program uses it, call readStackConfig({ ignore: ["etcd:tls"] })',
      expect.stringMatching(/^etcd:replica: has no effect.* rename it to shop:replicas /),
    ]);
    warn.mockClear();
    readStackConfig({ ignore: ["etcd:tls", "etcd:replica"] });
    expect(warnings()).toEqual([]);
  });

  test("the project's own keys and secrets reach no component, but the program can still take the previous", async () => {
    const own = { "shop:domain": "a.test", "shop:host": "a", "shop:dbPassword": "p", "shop:image": "web" };
    await configure({ ...own, "shop:namespace": "own-keys" }, ["shop:dbPassword", "shop:image"]);
    const config = readStackConfig({ ignore: ["image"] });
    expect({ ...config }).toEqual({ namespace: "own-keys" });
    expect(config).toHaveProperty("domain", "a.test");
    expect(config).not.toHaveProperty("dbPassword");
    expect(warnings()).toEqual([]);
    expect(() => readStackConfig()).toThrow(/^shop:image = \[secret\].*\(shop:auth, shop:tls.secrets\)$/);
  });

  test("a key that resembles one of ours gets a warning", async () => {
    await configure({ "shop:replica": "5", "shop:project": "p" });
    expect(readStackConfig({ ignore: ["project"] })).toEqual({});
    expect(warnings()).toEqual([expect.stringMatching(/^shop:replica: has no effect.* If you mean shop:replicas, /)]);
  });

  test.each([
    ["tsl", "{}", /^shop:tsl: is not a known config key/],
    ["create-namespace", "false", /^shop:create-namespace: is not a known config key/],
    ["storage.size", "1Gi", /^shop:\["storage.size"\]: is not a known config key/],
    ["tls", "{}", /^shop:tls: .* shop:tls.issuerRef.* shop:tls.ca /],
  ])("shop:%s = %s is refused under that name", async (key, value, message) => {
    await configure({ [`shop:${key}`]: value });
    expect(() => new EtcdCluster("etcd", readStackConfig())).toThrow(message);
    await waitForRPCs();
  });

  test("the keys of hosts are read, and providers and warnings get the prefix", async () => {
    const hosts = '[{"name":"a","address":"a.test"}]';
    await configure({ "shop:hosts": hosts, "shop:dataDir": "/data", "shop:protect": "false" });
    new EtcdHosts("etcd", readStackConfig() as never, { protect: true });
    await waitForRPCs();
    const inputs = fromWire(made.find(({ type }) => type.endsWith("HostRollout"))!.inputs);
    expect(inputs).toMatchObject({ keyPrefix: "shop", spec: { hosts: { dataDir: "/data" } } });
    expect(warnings()).toContainEqual(expect.stringMatching(/^shop:protect = false: has no effect/));
  });
});
