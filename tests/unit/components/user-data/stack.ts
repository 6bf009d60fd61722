import * as pulumi from "@pulumi/pulumi";
import { EtcdHosts } from "../../../../components";
import { originsOf } from "../../../../components/arguments/detached";
import { ifPresent } from "../../../../components/resources/known";
import { SECRET_KEY } from "../recorded-state";

export const urnOf = (type: string, name = "etcd"): string =>
  `urn:pulumi:hosts::shop::etcd:index:EtcdHosts$${type}::${name}`;
export const [IDENTITY, ROLLOUT] = ["Identity", "HostRollout"].map((type) => `pulumi-nodejs:dynamic/etcd:${type}`);

const plain = (value) => JSON.parse(JSON.stringify(value), (_, each) => (each?.[SECRET_KEY] ? each.value : each));

interface Run {
  preview?: boolean;
  /** The resources that `--target` leaves out, that `--replace` names, and that fail. Each matches `type name`. */
  skips?: RegExp;
  replaces?: RegExp;
  fails?: RegExp;
  name?: string;
}

/** Pulumi's mocks with a state, and a Stash that behaves like the engine's. */
export class Stack {
  state: Record<string, { type: string; outputs }> = {};

  async run(args: object, { preview = false, skips, replaces, fails, name: own = "etcd" }: Run = {}) {
    const before = plain(this.state);
    const declared = new Set<string>();
    const newResource = ({ type, name, inputs, custom }: pulumi.runtime.MockResourceArgs) => {
      if (!custom) return { id: undefined, state: {} };
      const [urn, key] = [urnOf(type, name), `${type} ${name}`];
      const old = replaces?.test(key) ? undefined : before[urn]?.outputs;
      declared.add(urn);
      if (skips?.test(key) || fails?.test(key)) return { id: name, state: old ?? {} };
      const outputs = outputsOf(type, plain(inputs), old, preview);
      if (!preview) this.state[urn] = { type, outputs };
      return { id: name, state: outputs };
    };
    const call = () => ({ outputs: before });
    await pulumi.runtime.setMocks({ newResource, call }, "shop", "hosts", preview, "organization");
    const etcd = new EtcdHosts(own, args as never);
    const [cloudInits, installScripts, origins] = await Promise.all([
      ifPresent(etcd.cloudInits),
      ifPresent(etcd.installScripts),
      originsOf(etcd.cloudInits),
    ]);
    await pulumi.runtime.waitForRPCs();
    const left = Object.keys(before).filter((urn) => urn.includes("EtcdHosts$") && !declared.has(urn));
    if (!preview && !skips && !fails) for (const urn of left) delete this.state[urn];
    const urns = await Promise.all(origins.map(({ urn }) => ifPresent(urn)));
    return { cloudInits, installScripts, dependencies: urns.map((urn) => urn!.split("::").at(-1)) };
  }
}

function outputsOf(type: string, inputs, old, preview: boolean): object {
  if (type === "pulumi:index:Stash") return old ?? { input: inputs.input, output: inputs.input };
  if (type === IDENTITY) return { ...inputs, ...(old ?? { __ownerId: "the-id", __rollCall: true }) };
  return preview && !old ? {} : inputs;
}
