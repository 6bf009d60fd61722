import * as pulumi from "@pulumi/pulumi";
import { refuseRename } from "../../../../components/hosts/renamed-hosts";
import { requireState } from "../../../../components/hosts/user-data";
import { exportState } from "../../../../components/state/exported";
import { toWire } from "../../../../components/state/wire";
import { earlierUserData } from "../../../../components/upgrade/user-data";
import { parseHosts } from "../../../../config";
import { IDENTITY, ROLLOUT, urnOf } from "./stack";

jest.mock("../../../../components/state/exported");

async function componentIn(outputs: object | Error, name = "etcd", opts = {}): Promise<pulumi.Resource> {
  const call = () => {
    if (outputs instanceof Error) throw outputs;
    return { outputs };
  };
  await pulumi.runtime.setMocks({ newResource: () => ({ id: "", state: {} }), call }, "shop", "hosts", false, "org");
  return new pulumi.ComponentResource("etcd:index:EtcdHosts", name, {}, opts);
}

test("a state that cannot be read ends the program, unless Pulumi is mocked", async () => {
  await componentIn(new Error("403"));
  await expect(requireState({ rollCall: pulumi.output(true) })).rejects.toThrow(/^ETCD_STATE_UNREADABLE: /);
  await expect(requireState({ rollCall: pulumi.output(undefined) })).resolves.toBeUndefined();
});

test("a renamed component is refused until it has the alias that the message gives", async () => {
  const hosts = parseHosts({ hosts: [{ name: "a", address: "10.0.0.1" }] });
  const state = { [urnOf(ROLLOUT)]: { type: ROLLOUT, outputs: toWire({ spec: hosts.spec, access: hosts.access }) } };
  const rename = async (opts = {}) =>
    refuseRename({ name: "new", parent: await componentIn(state, "new", opts) }, hosts);
  await expect(rename()).rejects.toThrow(/^ETCD_NAME_IN_USE: .* aliases: \[\{ name: "etcd" \}\]/s);
  await expect(rename({ aliases: [{ name: "etcd" }] })).resolves.toBeUndefined();
});

test("user data of an earlier release that nothing shows is not replaced", async () => {
  const identity = { urn: urnOf(IDENTITY), type: IDENTITY, parent: "etcd", outputs: { __ownerId: "id" } };
  const machine = { urn: "urn:pulumi:hosts::shop::cloud:index:Server::vm", custom: true, dependencies: [identity.urn] };
  const upgrade = async (...entries: object[]) => {
    jest.mocked(exportState).mockResolvedValue({ stack: "hosts", entries: [identity, ...entries] });
    return earlierUserData(await componentIn({ [identity.urn]: identity }), ["a"], { rollCall: true, user: "etcd" });
  };
  await expect(upgrade(machine)).rejects.toThrow(/^ETCD_MACHINE_AT_RISK: vm: got user data from an earlier release/);
  expect(await upgrade({ ...machine, ignoreChanges: ["userData"] })).toEqual(new Map());
  expect(await upgrade({ ...machine, parent: "etcd" })).toEqual(new Map());
  expect(await upgrade()).toEqual(new Map());
});
