import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, EtcdHosts, EtcdIssuer } from "../../../components";

const { waitForRPCs } = pulumi.runtime as unknown as { waitForRPCs: () => Promise<void> };
jest.spyOn(require("@pulumi/pulumi/log"), "warn").mockResolvedValue(undefined);

const issuerRef = { name: "ca" };
const clients = [{ name: "orders" }];
const hosts = [{ name: "a", address: "a.test" }];
let runs = 0;

function cluster(args: object): pulumi.Resource {
  const made = new EtcdCluster("etcd", { namespace: `run-${++runs}`, ...args });
  if (JSON.stringify(args).includes("orders")) made.client("orders").secretData();
  return made;
}

const PROGRAMS: Record<string, [declare: () => pulumi.Resource, type: string]> = {
  plaintext: [() => cluster({}), "StatefulSet"],
  "an issuer": [() => cluster({ tls: { issuerRef, clients } }), "StatefulSet"],
  "its own issuer": [() => cluster({ tls: { issuer: {}, pauseCAChange: true } }), "StatefulSet"],
  "its own CA": [() => cluster({ tls: { ca: {}, clients } }), "StatefulSet"],
  "a paused CA": [() => cluster({ tls: { ca: {}, pauseCAChange: true } }), "StatefulSet"],
  Secrets: [() => cluster({ tls: { secrets: { server: "s", peer: "p", client: "c" } } }), "StatefulSet"],
  "backups and users": [
    () => cluster({ backup: { schedule: "@daily" }, auth: { secretName: "root" }, monitoring: { podMonitor: {} } }),
    "CronJob",
  ],
  "an Output": [() => cluster({ version: pulumi.output("3.6.17"), tls: { issuerRef } }), "StatefulSet"],
  "a shared issuer": [
    () => cluster({ tls: { issuerRef: new EtcdIssuer("ca", { kind: "ClusterIssuer" }).issuerRef } }),
    "StatefulSet",
  ],
  hosts: [() => new EtcdHosts("etcd", { hosts }), "HostRollout"],
  "hosts with a CA": [() => new EtcdHosts("etcd", { hosts, tls: { ca: {} } }), "HostRollout"],
  "hosts with a paused CA": [
    () => new EtcdHosts("etcd", { hosts, tls: { ca: {}, pauseCAChange: true } }),
    "HostRollout",
  ],
};

describe.each([false, true])("mocks that return their inputs (preview: %s)", (isPreview) => {
  test.each(Object.entries(PROGRAMS))("%s", async (_, [declare, type]) => {
    const types: string[] = [];
    const newResource = (args: pulumi.runtime.MockResourceArgs): { id: string; state: object } => {
      types.push(args.type.split(":").at(-1)!);
      return { id: `${args.name}-id`, state: args.inputs };
    };
    await pulumi.runtime.setMocks({ newResource, call: ({ inputs }) => inputs }, "shop", "test", isPreview);
    const outputs = Object.values(declare()).filter((value) => pulumi.Output.isInstance(value));
    await Promise.all(outputs.map((output) => (output as unknown as { promise(): Promise<unknown> }).promise()));
    await waitForRPCs();
    expect(types).toContain(type);
  });
});
