import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "../../../components";
import { knownOf } from "../../../components/resources/known";

const TIME = "2030-01-01T00:00:00Z";

test.each([
  ["before", { members: [] }, { known: true, value: undefined }],
  ["after", { members: [], lastBackup: TIME }, { known: true, value: TIME }],
  ["changing", {}, { known: false }],
])(
  "a preview knows lastBackup, even before the first snapshot, unless members change: %s",
  async (name, outputs, expected) => {
    const newResource = ({ type, inputs }: pulumi.runtime.MockResourceArgs) => ({
      id: "id",
      state: { ...inputs, ...(type.endsWith(":Membership") && outputs) },
    });
    await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", true, "organization");
    const { lastBackup } = new EtcdCluster(name, { name, namespace: name, backup: { schedule: "@daily" } });
    await pulumi.runtime.waitForRPCs();
    expect(await knownOf(lastBackup)).toEqual(expected);
  },
  120_000,
);
