import * as pulumi from "@pulumi/pulumi";
import * as providers from "../../../components/providers";
import { provider } from "../../../components/providers/base";
import { findAllInState, readLastUpdate, stateIfReadable } from "../../../components/resources/own-state";
import { toWire } from "../../../components/state/wire";
import { upgrade } from "../../../components/upgrade/state";
import { FORMAT, parseSpec } from "../../../config";

jest.mock("../../../components/providers/ports", () => ({
  portsFor: () => Promise.reject(new Error("the provider would access the cluster")),
}));

const ROLLOUT = "pulumi-nodejs:dynamic/etcd:Rollout";
const resourceUrn = `urn:pulumi:dev::shop::etcd:index:EtcdCluster$${ROLLOUT}::etcd`;
const { spec } = parseSpec({ tls: { issuer: {} } });
const unnumbered = toWire({ resourceUrn, spec });
const later = { ...unnumbered, __format: FORMAT + 1 };
const REFUSAL = RegExp(`^ETCD_STATE_UNREADABLE: Pulumi's state has format ${FORMAT + 1}, .* Upgrade the package`);

describe("a provider", () => {
  const methods = { id: () => "id", check: async () => ({}) };

  test("writes the format into inputs and outputs", async () => {
    const { check, create, update, read } = provider(() => undefined, { ...methods, diff: () => true });
    const written = [
      (await check(unnumbered, unnumbered)).inputs,
      (await create(unnumbered)).outs,
      (await update("id", unnumbered, unnumbered)).outs,
      (await read("id", unnumbered)).props,
    ];
    expect(written).toEqual(Array(4).fill({ ...unnumbered, __format: FORMAT }));
  });

  test("does not count the number as a change", async () => {
    const { check, diff } = provider(() => undefined, {
      ...methods,
      diff: (olds, news) => olds.format !== news.format,
    });
    const { inputs } = await check(unnumbered, unnumbered);
    expect(await diff("id", unnumbered, inputs)).toEqual({ changes: false });
  });
});

test.each(Object.entries(providers))("%s refuses a later format in every call", async (_, each) => {
  const calls = [
    () => each.check(later, unnumbered),
    () => each.diff("id", later, unnumbered),
    () => each.update("id", later, unnumbered),
    () => each.read("id", later),
    () => each.delete("id", later),
  ];
  for (const call of calls)
    await expect(call()).rejects.toMatchObject({ message: expect.stringMatching(REFUSAL), stack: "" });
});

describe("the program", () => {
  const withState = (type: string, outputs: object) => {
    const call = () => ({ outputs: { [resourceUrn]: { type, outputs } } });
    return pulumi.runtime.setMocks({ newResource: () => ({ id: "", state: {} }), call }, "shop", "dev");
  };

  test("refuses a later format, also where it does without a state that cannot be read", async () => {
    await withState(ROLLOUT, later);
    const parent = new pulumi.ComponentResource("etcd:index:EtcdCluster", "etcd");
    await expect(stateIfReadable()).rejects.toThrow(REFUSAL);
    await expect(findAllInState("Identity")).rejects.toThrow(REFUSAL);
    await expect(readLastUpdate("Rollout", { name: "etcd", parent }, pulumi.output("id"))).rejects.toThrow(REFUSAL);
  });

  test("leaves the resources of other providers alone", async () => {
    await withState("other:index:Thing", later);
    expect((await stateIfReadable())![resourceUrn]!.outputs.__format).toBe(FORMAT + 1);
  });
});

test.each(["10", null, {}])("the format %j is refused", (format) => {
  expect(() => upgrade({ __format: format })).toThrow(`has format ${JSON.stringify(format)}`);
});

test("the first specs get the TLS settings that they lack", () => {
  const { client, trustedCAs, cipherSuites, restartPolicy, ...tls } = spec.tls!;
  expect(upgrade({ resourceUrn, spec: { ...spec, tls } })).toEqual({ resourceUrn, spec });
  const { spec: own } = parseSpec({ tls: { issuer: {}, restartPolicy: "Always" } });
  expect(upgrade(toWire({ spec: own }))).toEqual({ spec: own });
});
