import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts, EtcdIssuer } from "../../../components";
import { casToKeep } from "../../../components/certificates/previous-ca";
import { readLastUpdate, type State } from "../../../components/resources/own-state";
import { parseSpec } from "../../../config";
import { authority } from "../../simulation/world/leaves";

/** Runs a program on a state, and returns the next state, in which outputs are the inputs. */
async function up(program: () => unknown, read: () => State = () => ({})): Promise<State> {
  const inputs = new Map<string, Record<string, unknown>>();
  const newResource = ({ type, name, inputs: given }: pulumi.runtime.MockResourceArgs) => {
    if (inputs.has(`${type} ${name}`)) throw new Error(`${type} ${name} is declared twice`);
    inputs.set(`${type} ${name}`, given);
    const pems = { certPem: CA, privateKeyPem: "key", privateKeyPemPkcs8: "key" };
    return { id: name, state: { ...given, ...pems, __ownerId: "id", __trustRevision: "1" } };
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({ outputs: read() }) }, "etcd", "test", false, "acme");
  const next: State = {};
  const all: pulumi.ResourceTransformationArgs[] = [];
  await pulumi.runtime.runInPulumiStack(async () => {
    pulumi.runtime.registerStackTransformation((each) => void all.push(each));
    await program();
  });
  await pulumi.runtime.waitForRPCs();
  for (const { type, name, resource } of all)
    next[await new Promise<string>((done) => void resource.urn.apply(done))] = {
      type,
      outputs: inputs.get(`${type} ${name}`)!,
    };
  return next;
}

const CA = authority("a", 0, 0).certificate;

/** The resources of the first generation. */
const firstOf = (state: State): State =>
  Object.fromEntries(
    Object.entries(state)
      .filter(([urn]) => /::(db|db-ca|shop)-(1|root)$/.test(urn))
      .map(
        ([
          urn,
          {
            type,
            outputs: { __knownAs: _, __recorded: __, __unprovenNamespaces: ___, ...outputs },
          },
        ]) => [urn, { type, outputs }],
      ),
  );

const hosts = [{ name: "a", address: "10.0.0.1" }];
const ca = { subject: { organizations: ["Shop"] }, privateKey: { algorithm: "ECDSA", size: 384 } } as const;

test.each<[string, (generation: number, pauseCAChange?: boolean) => unknown]>([
  ["tls.ca", (generation, pauseCAChange) => new EtcdCluster("db", { tls: { ca: { generation }, pauseCAChange } })],
  [
    "tls.issuer",
    (generation, pauseCAChange) => new EtcdCluster("db", { tls: { issuer: { generation }, pauseCAChange } }),
  ],
  [
    "hosts",
    (generation, pauseCAChange) => new EtcdHosts("db", { hosts, tls: { ca: { ...ca, generation }, pauseCAChange } }),
  ],
  [
    "an EtcdIssuer of two clusters",
    (generation, pauseCAChange) => {
      const { issuerRef } = new EtcdIssuer("shop", { namespace: "shop", generation });
      for (const name of ["a", "b"])
        new EtcdCluster(name, { name, namespace: "shop", createNamespace: false, tls: { issuerRef, pauseCAChange } });
    },
  ],
])(
  "%s: only a pause declares the old CA, with the same inputs",
  async (_, program) => {
    const before = await up(() => program(1));
    expect(
      firstOf(
        await up(
          () => program(2, true),
          () => before,
        ),
      ),
    ).toEqual(firstOf(before));
    expect(
      firstOf(
        await up(
          () => program(2),
          () => before,
        ),
      ),
    ).not.toEqual(firstOf(before));
  },
  60_000,
);

test("a CA that would be replaced in place is refused", () => {
  const caOf = (settings: object) => parseSpec({ tls: { ca: settings } }).spec.tls!.ca!;
  expect(() => casToKeep([caOf({})], caOf(ca))).toThrow("Set etcd:tls.ca.generation to 2");
  expect(casToKeep([caOf({})], caOf({ duration: "90000h" }))).toEqual([]);
});

test("a state that cannot be read stops the program", async () => {
  let failure: unknown;
  const program = async (): Promise<void> => {
    const parent = new pulumi.ComponentResource("test:index:Parent", "db");
    failure = await readLastUpdate("Rollout", { name: "db", parent }, pulumi.output("id")).catch(String);
  };
  await up(program, () => {
    throw Object.assign(new Error(), { details: "denied" });
  });
  expect(failure).toMatch(/pauseCAChange.*could not be read.*denied/);
});
