import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts } from "../../../components";
import type { State } from "../../../components/resources/own-state";
import { authority } from "../../simulation/world/leaves";
import { Authority } from "../../simulation/world/pki";

jest.mock("../../../components/cluster/declared", () => ({ declareOnce: () => {} }));
jest.setTimeout(60_000);

const KEY = "tls:index/privateKey:PrivateKey";
const RECORD = "etcd:index:EtcdKeys";

interface Run {
  state: State;
  /** The `replacementTrigger` of each certificate's key. Pulumi replaces the key if it differs from the last. */
  triggers: Record<string, unknown>;
  /** The types of the resources, in the order of their registration. */
  order: string[];
}

/** `ca` is the certificate that the provider returns for the cluster's own CA. Without it, this is a preview. */
async function run(program: () => unknown, ca: string | undefined, stored: State = {}): Promise<Run> {
  const outputs = new Map<string, Record<string, unknown>>();
  const order: string[] = [];
  const newResource = ({ type, name, inputs }: pulumi.runtime.MockResourceArgs) => {
    outputs.set(`${type} ${name}`, inputs);
    order.push(name.includes("-ca-") ? "CA" : type);
    const made = { ...(ca && { certPem: ca }), privateKeyPem: "key", __ownerId: "id", __trustRevision: "1" };
    return { id: name, state: { ...inputs, ...made } };
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({ outputs: stored }) }, "etcd", "test", !ca, "acme");
  const all: pulumi.ResourceTransformationArgs[] = [];
  await pulumi.runtime.runInPulumiStack(async () => {
    pulumi.runtime.registerStackTransformation((each) => void all.push(each));
    program();
  });
  await pulumi.runtime.waitForRPCs();
  const result: Run = { state: {}, triggers: {}, order };
  for (const { type, name, opts } of all) {
    // The mocks leave out the types of all ancestors but the parent.
    const urn = await new Promise<string>((done) => void pulumi.createUrn(name, type, opts.parent).apply(done));
    if (type === RECORD || type.startsWith("tls:"))
      result.state[urn.replace("::pulumi:pulumi:Stack$", "::")] = { type, outputs: outputs.get(`${type} ${name}`)! };
    if (type === KEY && !name.includes("-ca-")) result.triggers[name] = await opts.replacementTrigger;
  }
  return result;
}

const ALL = ["db-server", "db-peer", "db-client", "db-client-orders"].sort();
const replaced = (before: Run, after: Run): string[] =>
  Object.keys(after.triggers)
    .filter((name) => after.triggers[name] !== before.triggers[name])
    .sort();

/** As release 0.7.0 has stored it. */
function released({ state, triggers }: Run, rotate = ""): Run {
  return {
    state: Object.fromEntries(Object.entries(state).filter(([, { type }]) => type !== RECORD)),
    triggers: Object.fromEntries(Object.keys(triggers).map((name) => [name, rotate])),
    order: [],
  };
}

const hosts = [{ name: "a", address: "10.0.0.1" }];
const clients = [{ name: "orders" }];
const OWN = [1, 2].map((serial) => authority("a", serial, 0).certificate);
const GIVEN = [1, 2].map(() => Authority.root("given"));

type Update = (ca: number, stored?: State, rotate?: string) => Promise<Run>;

describe.each<[string, Update]>([
  [
    "tls.ca",
    (ca, stored, rotate) => run(() => new EtcdCluster("db", { tls: { ca: {}, clients, rotate } }), OWN[ca], stored),
  ],
  [
    "tls.ca on hosts",
    (ca, stored, rotate) =>
      run(() => new EtcdHosts("db", { hosts, tls: { ca: {}, clients, rotate } }), OWN[ca], stored),
  ],
  [
    "caKey on hosts",
    (ca, stored, rotate) => {
      const { certificate, keys } = GIVEN[ca]!;
      const key = keys.privateKey.export({ type: "pkcs8", format: "pem" }).toString();
      return run(
        () => new EtcdHosts("db", { hosts, tls: { clients, rotate }, ca: certificate, caKey: key }),
        OWN[0],
        stored,
      );
    },
  ],
])("with %s", (_, up) => {
  test("keys stay while the CA does, and are new under another CA certificate", async () => {
    const first = await up(0);
    expect(replaced(first, await up(0, first.state))).toEqual([]);
    const second = await up(1, first.state);
    expect(replaced(first, second)).toEqual(ALL);
    expect(replaced(second, await up(1, second.state))).toEqual([]);
    expect(replaced(second, await up(1, second.state, "again"))).toEqual(ALL);
  });

  test("the keys of release 0.7.0 stay until tls.rotate or the CA changes", async () => {
    const old = released(await up(0), "once");
    const upgraded = await up(0, old.state, "once");
    expect(replaced(old, upgraded)).toEqual([]);
    expect(Object.keys(upgraded.state)).toEqual(Object.keys(old.state));
    expect(replaced(old, await up(0, old.state, "twice"))).toEqual(ALL);

    const rotated = await up(1, old.state, "once");
    expect(replaced(old, rotated)).toEqual(ALL);
    expect(replaced(rotated, await up(1, rotated.state, "once"))).toEqual([]);
  });

  test("a first rotation that is killed after any certificate goes on with the same triggers", async () => {
    const old = released(await up(0));
    const rotated = await up(1, old.state);
    expect(rotated.order.indexOf(RECORD)).toBeLessThan(rotated.order.indexOf(KEY));
    const done = Object.entries(rotated.state).filter(([urn]) => /::db-(keys|server)$/.test(urn));
    const killed = { ...old.state, ...Object.fromEntries(done) };
    expect(replaced(rotated, await up(1, killed))).toEqual([]);
    expect(replaced(rotated, await up(0, killed))).toEqual(ALL);
  });
});

test("a preview shows new keys for a CA that does not exist yet", async () => {
  const program = (generation: number) => () => new EtcdCluster("db", { tls: { ca: { generation }, clients } });
  const first = await run(program(1), OWN[0]);
  for (const before of [first, released(first)])
    expect(replaced(before, await run(program(2), undefined, before.state))).toEqual(ALL);
});
