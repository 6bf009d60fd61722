import * as pulumi from "@pulumi/pulumi";
import { withForceOnConflict } from "../../../components/cluster/force-on-conflict";
import { FOR_PULUMI, neverPruned } from "../../../manifests";

const cronJob = neverPruned({ apiVersion: "batch/v1", kind: "CronJob", metadata: { name: "etcd-backup" } });

function annotationsIf(contested) {
  const { annotations } = withForceOnConflict(cronJob, { first: { contested: pulumi.output(contested) } }).metadata;
  return new Promise((resolve) => pulumi.output(annotations).apply(resolve));
}

test("an object with other annotations is applied by the manager that has reclaimed its fields", async () => {
  const own = cronJob.metadata.annotations;
  expect(await annotationsIf(true)).toEqual({ ...own, ...FOR_PULUMI, "pulumi.com/patchForce": "true" });
  expect(await annotationsIf(false)).toEqual(own);
});
