import * as pulumi from "@pulumi/pulumi";
import { EtcdHosts } from "../../../components";
import { identity } from "../../../components/providers/identity";
import { Command } from "../../../components/providers/session";
import { ifPresent } from "../../../components/resources/known";
import { toWire } from "../../../components/state/wire";

const check = (olds: object) => identity.check(undefined, olds, { stack: "a/b/c" }, new Command().sessionOf({}));

test.each([
  ["new", {}, ["enable --no-reload", "daemon-reload", "restart --no-block"]],
  // Other user data would replace its machine.
  ["existing", { ownerId: "id", rollCall: true }, ["daemon-reload", "enable", "restart --no-block"]],
])(
  "the order in which the install script restarts a single member: %s stack",
  async (name, olds, order) => {
    const stored = toWire(await check(await check(olds)));
    const newResource = ({ type, inputs }: pulumi.runtime.MockResourceArgs) => ({
      id: "id",
      state: { ...inputs, ...(type.endsWith(":Identity") && stored) },
    });
    await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", true, "organization");
    const { installScripts } = new EtcdHosts(name, { version: "3.6.5", hosts: [{ name, address: "127.0.0.2" }] });
    await pulumi.runtime.waitForRPCs();
    const script = (await ifPresent(installScripts))![name]!;
    expect(script.match(/(?<=^\s*systemctl )\S+( --\S+)?/gm)).toEqual(order);
  },
  120_000,
);
