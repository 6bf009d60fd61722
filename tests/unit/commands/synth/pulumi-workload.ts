import { readFileSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import { parse } from "yaml";
import { EtcdCluster, readStackConfig } from "../../../../components";
import { fromWire, toWire } from "../../../../components/state/wire";
import { defaultQuota, type EtcdSpec } from "../../../../config";
import { type KubeObject, podDefaultsFor, trustRevision } from "../../../../manifests";

const { waitForRPCs } = pulumi.runtime as unknown as { waitForRPCs: () => Promise<void> };

/**
 * The workload that the component hands to Pulumi for a stack file. Mocks answer as the providers do for a cluster with this CA,
 * whose stack has the defaults of the spec `fresh`.
 */
export async function pulumiWorkload(stackFile: string, ca: string, fresh: EtcdSpec): Promise<KubeObject> {
  const workloads: KubeObject[] = [];
  const newResource = ({ type, name, inputs }: pulumi.runtime.MockResourceArgs) => {
    if (/:(StatefulSet|PetSet)$/.test(type)) workloads.push(inputs);
    const spec = { ...(fromWire(inputs).spec as object), podDefaults: podDefaultsFor(34) };
    const answers = {
      ownerId: "id",
      defaultVersion: fresh.version,
      defaultQuota: defaultQuota(fresh),
      settled: ca,
      trustRevision: trustRevision(ca),
      ...(type.endsWith(":Rollout") && { spec }),
    };
    const made = { privateKeyPem: "key", certPem: ca, certRequestPem: "request" };
    return { id: name, state: { ...inputs, ...(type.startsWith("tls:") ? made : toWire(answers)) } };
  };
  await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", false);
  const config = Object.entries(parse(readFileSync(stackFile, "utf8")).config);
  const text = (value: unknown): string => (typeof value === "string" ? value : JSON.stringify(value));
  pulumi.runtime.setAllConfig(Object.fromEntries(config.map(([key, value]) => [key, text(value)])));
  new EtcdCluster("etcd", readStackConfig());
  await waitForRPCs();
  expect(workloads).toHaveLength(1);
  return workloads[0]!;
}
