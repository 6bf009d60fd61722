import { labellingPort } from "../../../../engine/update";
import { ownCaSpec } from "../../../simulation/world";

const own = (team: string) => ({ labels: { team } });
const spec = {
  ...ownCaSpec(3, { trustBundle: own("trust"), clients: [{ name: "orders", ...own("orders") }] }),
  claims: own("disks"),
  commonMetadata: own("db"),
};
const kube = labellingPort({ apply: async (object) => object }, spec);

test.each([
  ["ConfigMap", { name: "db-ledger" }, undefined, "db"],
  ["ConfigMap", { name: "db-trust-bundle" }, undefined, "trust"],
  ["Secret", { name: spec.tls.clients[0].secretName }, undefined, "orders"],
  ["PersistentVolumeClaim", { name: "data-db-0" }, undefined, "disks"],
  ["Pod", { name: "db-dry-run" }, { dryRun: true }, "db"],
  ["Pod", { name: "db-0", ownerReferences: [] }, { dryRun: true }, undefined],
  ["Deployment", { name: "application" }, { fieldManager: "pulumi-etcd-restart-db" }, undefined],
])("%s %j, applied with %j, gets the team %s", async (kind, metadata, options, team) => {
  expect((await kube.apply({ kind, metadata }, options)).metadata.labels?.team).toBe(team);
});
