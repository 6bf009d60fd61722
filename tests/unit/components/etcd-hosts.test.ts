import * as pulumi from "@pulumi/pulumi";
import { EtcdHosts } from "../../../components";
import { hostPrerequisites, hosts as provider } from "../../../components/providers";
import { UNKNOWN } from "../../../components/providers/base";
import { identity } from "../../../components/providers/identity";
import { EngineReport } from "../../../components/providers/report";
import { fromWire, toWire } from "../../../components/state/wire";
import { parseHosts } from "../../../config";
import { Authority } from "../../simulation/world/pki";
import { CA_A, CA_B } from "../manifests/pem";

interface Registered {
  type: string;
  inputs: Record<string, unknown>;
}

const registered: Registered[] = [];

beforeAll(() =>
  pulumi.runtime.setMocks(
    {
      newResource: ({ type, name, inputs }) => {
        registered.push({ type, inputs });
        const made = { privateKeyPem: `key of ${name}`, certPem: CA_A, certRequestPem: "request" };
        return {
          id: `${name}-id`,
          state: {
            ...inputs,
            ...(type.startsWith("tls:") && made),
            completedAt: "2030-01-01T00:00:00Z",
            endpoints: ["https://a:2379"],
            __ownerId: "the-id",
          },
        };
      },
      call: () => ({}),
    },
    "etcd",
    "test",
    false,
    "acme",
  ),
);

beforeEach(() => {
  registered.length = 0;
});

const hosts = [{ name: "controller", address: "10.240.0.10" }];
const server = Authority.root("ca").issue("server");
const { key } = server;

const certificatesIn = (pem: string) => pem.match(/-----BEGIN CERTIFICATE-----[^-]+/g) ?? [];

const resolved = <T>(output: pulumi.Output<T>): Promise<T> => new Promise((resolve) => output.apply(resolve));

describe("the component", () => {
  test("is the same resource as an EtcdHost in the state", async () => {
    const host = new EtcdHosts("renamed", { hosts });
    await resolved(host.endpoints);
    const aliases = await Promise.all(host.__aliases.map(resolved));
    expect(aliases).toEqual([expect.stringMatching(/::etcd:index:EtcdHost::renamed$/)]);
  });

  test("creates the certificates if it has its own CA", async () => {
    const host = new EtcdHosts("own", {
      hosts,
      tls: { ca: {}, certificates: [{ alias: "client", sameAs: "server" }] },
    });
    await resolved(host.endpoints);
    const types = registered.map(({ type }) => type.split(":").at(-1));
    expect(types.filter((type) => type === "SelfSignedCert")).toHaveLength(1);
    expect(types.filter((type) => type === "LocallySignedCert")).toHaveLength(2);
    const { inputs } = registered.find(({ type }) => type.endsWith("HostRollout"))!;
    expect(inputs.__ca).toBe(CA_A);
    expect(JSON.stringify(inputs.__leaves)).toContain("key of own-server");
    expect(JSON.stringify(inputs.__leaves)).toContain("4dabf18193072939515e22adb298388d");
  });

  test("members accept its own CA and the additional ones", async () => {
    const host = new EtcdHosts("both", { hosts, tls: { ca: {}, trustedCAs: [{ pem: CA_B }] } });
    await resolved(host.endpoints);
    const { inputs } = registered.find(({ type }) => type.endsWith("HostRollout"))!;
    expect(certificatesIn(inputs.__ca as string)).toEqual([CA_A, CA_B].flatMap(certificatesIn));
    expect(await resolved(host.caBundle)).toBe(inputs.__ca);
  });

  test("passes the spec, the SSH settings and the certificates to the provider; the certificates as a secret", async () => {
    const host = new EtcdHosts("one", { hosts, tls: {}, ca: CA_A, certificates: { server } });
    await resolved(host.endpoints);
    const rollout = registered.find(({ type }) => type.endsWith("HostRollout"));
    expect(fromWire(rollout!.inputs)).toMatchObject({
      owner: "acme/etcd/test the-id",
      access: { hosts: [{ name: "controller", host: "10.240.0.10", user: "root" }] },
      spec: { hosts: { members: [{ name: "controller" }] } },
      ca: CA_A,
    });
    // The SDK's mark for a secret.
    expect(rollout?.inputs.__leaves).toMatchObject({
      "4dabf18193072939515e22adb298388d": "1b47061264138c4ac30d75fd1eb44270",
    });
    expect(JSON.stringify(rollout?.inputs.__spec)).not.toContain("PRIVATE KEY");
    expect(JSON.stringify(rollout?.inputs.__access)).not.toContain("PRIVATE KEY");
  });

  test("scripts and user data contain the key and are secrets", async () => {
    const host = new EtcdHosts("two", { hosts, tls: {}, ca: CA_A, certificates: { server } });
    expect((await resolved(host.installScripts)).controller).toContain(key);
    expect((await resolved(host.cloudInits)).controller).toMatch(/^#cloud-config\n/);
    expect(await pulumi.isSecret(host.installScripts)).toBe(true);
    expect(await pulumi.isSecret(host.cloudInits)).toBe(true);
  });

  test.each<[string, (text: string) => pulumi.Input<string>]>([
    ["plain values", (text) => text],
    ["Outputs", (text) => pulumi.output(text)],
  ])("hosts, scripts and clients get PEM that is written anew from %s", async (name, input) => {
    const saved = (pem: string) => input(`\uFEFF${pem.replaceAll("\n", " \r\n")}`);
    const both = saved(key + server.certificate);
    const certificates = { server: { certificate: both, key: both } };
    const host = new EtcdHosts(name, { hosts, tls: {}, ca: saved(CA_A + key), certificates });
    await resolved(host.endpoints);
    const { inputs } = registered.findLast(({ type }) => type.endsWith("HostRollout"))!;
    expect(inputs).toMatchObject({ __ca: CA_A, __leaves: { value: { server } } });
    const clean = new EtcdHosts(`clean ${name}`, { hosts, tls: {}, ca: CA_A, certificates: { server } });
    await resolved(clean.endpoints);
    expect(await resolved(host.cloudInits)).toEqual(await resolved(clean.cloudInits));
    expect(await resolved(host.caBundle)).toBe(CA_A);
    expect(await pulumi.isSecret(host.caBundle)).toBe(false);
  });

  test("empty lines between clean blocks are kept, so that user data stays the same", async () => {
    const certificate = `${server.certificate}\n${CA_A}`;
    const host = new EtcdHosts("spaced", { hosts, tls: {}, ca: CA_A, certificates: { server: { certificate, key } } });
    await resolved(host.endpoints);
    expect((await resolved(host.installScripts)).controller).toContain(certificate);
  });

  test("an unusable file is refused with its argument", () => {
    const args = { hosts, tls: {}, ca: CA_A, certificates: { server } };
    const certificates = { server, peer: { ...server, key: key.slice(0, 99) } };
    expect(() => new EtcdHosts("cut", { ...args, certificates })).toThrow(/^cut: certificates\.peer\.key: .*truncated/);
    expect(() => new EtcdHosts("path", { ...args, ca: "ca.pem" })).toThrow(/^path: ca: holds the name of a file/);
  });

  test("scripts do not contain certificates without etcd:tls", async () => {
    const host = new EtcdHosts("three", { hosts, ca: CA_A, certificates: { server } });
    expect((await resolved(host.installScripts)).controller).not.toMatch(/PRIVATE KEY|CERTIFICATE/);
  });

  test("an invalid argument fails before any resource is declared", () => {
    expect(() => new EtcdHosts("four", { hosts: [] })).toThrow(/etcd:hosts/);
    expect(registered).toEqual([]);
  });
});

describe("with the key of an existing CA", () => {
  const root = Authority.root("root");
  const signer = root.intermediate("signer");
  const keyOf = (authority) => authority.keys.privateKey.export({ type: "pkcs8", format: "pem" });
  const args = { hosts, tls: {}, ca: root.certificate + signer.certificate, caKey: keyOf(signer) };
  const SECRET = "4dabf18193072939515e22adb298388d";

  test("that CA signs, and neither its key nor an application's reaches the hosts", async () => {
    const tls = { clients: [{ name: "orders" }] };
    const etcd = new EtcdHosts("signed", { ...args, tls, caKey: pulumi.secret(args.caKey), rootPassword: "hush" });
    const files = etcd.client("orders").files();
    expect(await resolved(files["tls.crt"])).toBe(CA_A + signer.certificate);
    expect(await resolved(files["ca.crt"])).toContain(root.certificate);
    expect(await pulumi.isSecret(files["tls.key"])).toBe(true);
    expect(await pulumi.isSecret(etcd.caBundle)).toBe(false);
    const signed = registered.filter(({ type }) => /SignedCert/.test(type)).map(({ inputs }) => inputs);
    expect(signed).toHaveLength(4);
    for (const inputs of signed)
      expect(inputs).toMatchObject({ caCertPem: signer.certificate, caPrivateKeyPem: { [SECRET]: expect.anything() } });
    const { inputs } = registered.find(({ type }) => type.endsWith("HostRollout"))!;
    expect(Object.keys(inputs.__leaves.value).sort()).toEqual(["client", "peer", "server"]);
    expect(inputs.__rootPassword).toMatchObject({ [SECRET]: expect.anything(), value: "hush" });
    expect(JSON.stringify(inputs)).not.toContain(args.caKey.split("\n")[1]);
    expect(JSON.stringify(await resolved(etcd.installScripts))).not.toMatch(/hush|orders/);
    expect(() => etcd.client("order").files()).toThrow("or use one of its names: orders");
  });

  test("a CA of X.509 version 1 signs, too", async () => {
    const old = Authority.root("old", { version1: true });
    const etcd = new EtcdHosts("old", { ...args, ca: old.certificate, caKey: keyOf(old) });
    await resolved(etcd.endpoints);
    const signed = registered.filter(({ type }) => /SignedCert/.test(type));
    expect(signed.map(({ inputs }) => inputs.caCertPem)).toEqual(Array(3).fill(old.certificate));
  });

  test.each([
    [{ caKey: key }, /caKey: holds a key that does not belong to its certificate/],
    [{ ca: server.certificate, caKey: key }, /caKey: belongs to CN=server, which is not a CA/],
    [{ ca: undefined }, /ca: is required with caKey/],
    [{ tls: { ca: {} } }, /caKey: cannot be combined with etcd:tls.ca/],
    [{ certificates: { server } }, /caKey: cannot be combined with certificates/],
    [{ rootPassword: "hush\n" }, /^(?!.*hush).*rootPassword: must be one line/],
    [{ extraArgs: { "peer-cert-allowed-cn": "peer" } }, /members would refuse each other/],
  ])("a mistake is refused: %#", (change, message) => {
    expect(() => new EtcdHosts(`wrong ${Object.keys(change)}`, { ...args, ...change })).toThrow(message);
  });
});

describe("the provider", () => {
  const { spec, access } = parseHosts({ hosts, tls: {} });
  const state = { resourceUrn: "urn:x", spec, access, owner: "me", ca: "A", leaves: { server }, plan: ["x"] };
  const changed = async (news: object) =>
    (await provider.diff("id", toWire(state), toWire({ ...state, plan: [], ...news }))).changes !== false;

  test.each([
    ["not if nothing changed", {}, false],
    ["if the hosts differ from the spec", { plan: ["pass 1/1: restart controller"] }, true],
    ["if a certificate changed", { leaves: { server: { ...server, certificate: CA_A } } }, true],
    ["if the password changed", { rootPassword: "other" }, true],
    ["if the CA changed", { ca: "B" }, true],
    ["if the certificates are not known yet", { leaves: UNKNOWN }, true],
    ["if only the SSH settings changed", { access: { hosts: [] } }, true],
  ])("has changes %s", async (_, news, expected) => expect(await changed(news)).toBe(expected));

  test("reports an unreachable host by its name", async () => {
    const gone = parseHosts({
      hosts: [{ name: "gone", address: "127.0.0.1", ssh: { port: 1, hostKey: `SHA256:${"A".repeat(43)}` } }],
    });
    process.env.SSH_AUTH_SOCK ??= "/nonexistent";
    const { failures } = await provider.check({}, { ...state, spec: gone.spec, access: gone.access, leaves: {} });
    expect(failures).toEqual([
      {
        property: "",
        reason:
          "ETCD_HOST_UNREACHABLE: gone: 127.0.0.1:1: SSH: ECONNREFUSED (see docs/hosts-recovery.md#etcd_host_unreachable)",
      },
    ]);
  });

  describe("of hosts that the program itself creates", () => {
    const resourceUrn = "urn:pulumi:test::etcd::etcd:index:EtcdHosts$pulumi-nodejs:dynamic/etcd:HostRollout::etcd";
    const starting = parseHosts({
      hosts: [{ name: "new", address: "127.0.0.1", ssh: { port: 1, hostKey: `SHA256:${"A".repeat(43)}` } }],
    });
    const inputs = { ...state, resourceUrn, ...starting, leaves: {}, awaits: true };
    const reported: string[] = [];
    beforeEach(() => {
      process.env.SSH_AUTH_SOCK ??= "/nonexistent";
      reported.length = 0;
      jest.spyOn(EngineReport.prototype, "plan").mockImplementation((lines) => void reported.push(...lines));
    });
    afterEach(() => jest.restoreAllMocks());

    test("says in the preview that a value is not known yet", async () => {
      const unknown = { ...inputs, spec: UNKNOWN, access: UNKNOWN, dryRun: true };
      const { failures, inputs: kept } = await provider.check({}, unknown);
      expect(failures).toEqual([]);
      expect(reported).toEqual([
        expect.stringMatching(/^a value of the config comes from a resource that this update creates or changes: /),
      ]);
      expect(kept.cost).toMatchObject({ restarts: 0, mayBeMore: false });
      expect((await provider.check(toWire(state), unknown)).inputs.cost).toMatchObject({ mayBeMore: true });
    });

    test("says in the preview that a host is not ready yet", async () => {
      const { failures } = await provider.check({}, { ...inputs, dryRun: true });
      expect(failures).toEqual([]);
      expect(reported).toEqual([
        "etcd:hosts: new: 127.0.0.1:1: SSH: ECONNREFUSED. The hosts must be ready when the update needs them; the remaining steps are planned during the update",
      ]);
    });

    test("waits for them outside of any check, which then fails at once", async () => {
      const rollout = { ...starting.spec.rollout, stepTimeoutSeconds: 1 };
      const waiting = await hostPrerequisites.check({}, { ...inputs, spec: { ...starting.spec, rollout } });
      await hostPrerequisites.create(waiting.inputs);
      expect(reported).toEqual([expect.stringMatching(/^waited 1 s for the hosts that this program creates: new: /)]);
      const { failures } = await provider.check({}, { ...inputs, dryRun: false });
      expect(failures).toEqual([{ property: "", reason: expect.stringMatching(/^ETCD_HOST_UNREACHABLE: new: /) }]);
    });
  });
});

test("a supplied CA stops a new stack at its first resource, before user data can start a member", async () => {
  const check = async (name, tls) => {
    registered.length = 0;
    const etcd = new EtcdHosts(name, { hosts, tls, ca: CA_A, certificates: { server } });
    await resolved(etcd.members);
    const { inputs } = registered.find(({ type }) => type.endsWith(":Identity"))!;
    return identity.check(undefined, {}, { ...fromWire(inputs), dryRun: true }, {});
  };
  await expect(check("undecided", {})).rejects.toThrow(/tls\.client\.allowedNames: must be set/);
  await expect(check("decided", { client: { allowedNames: "any" } })).resolves.toEqual(expect.any(Object));
});
