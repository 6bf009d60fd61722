import { otherOwners, reclaimed, sharedManagers } from "../../../../engine/checks/field-owners";

const entry = (manager, fieldsV1, operation = "Update") => ({ manager, operation, fieldsV1 });
const object = (...managedFields) => ({ apiVersion: "apps/v1", metadata: { managedFields } });
const annotated = (name) => ({
  "f:spec": { "f:template": { "f:metadata": { "f:annotations": { [`f:${name}`]: {} } } } },
});
const labels = { "f:app.kubernetes.io/managed-by": {} };
const record = { "f:pulumi-etcd/replacing": {} };
const whole = { "f:metadata": { "f:labels": labels, "f:annotations": record }, "f:spec": { "f:selector": {} } };
const placed = { "f:spec": { "f:template": { "f:spec": { "f:nodeSelector": {} } } } };

test.each([
  ["velero", whole, ["velero"], false],
  ["kubectl", annotated("pulumi-etcd/template-hash"), ["kubectl"], false],
  ["kubectl", { "f:spec": { "f:replicas": {} } }, [], true],
  ["kubectl-rollout", annotated("kubectl.kubernetes.io/restartedAt"), [], false],
  ["pulumi-kubernetes", whole, [], false],
  ["pulumi-kubernetes", placed, [], false],
  ["pulumi-etcd", placed, [], false],
  ["pulumi-etcd-restore", { "f:spec": { "f:replicas": {} } }, [], true],
  ["pulumi-etcd", { "f:spec": { "f:replicas": {} } }, [], false],
  ["dashboard", { "f:spec": { "f:replicas": {} } }, [], true],
  ["dashboard", placed, [], true],
  ["dashboard", annotated("prometheus.io/scrape"), [], true],
  ["kubectl-edit", placed, [], true],
  ["pulumi-etcd-from-kubectl", placed, [], true],
])("what %s owns with %j", (manager, fields, copiedBy, isEdited) => {
  expect(otherOwners(object(entry(manager, fields)))).toEqual({ copiedBy, isEdited });
});

test("a patch of another Pulumi program is an edit", () => {
  expect(otherOwners(object(entry("pulumi-kubernetes-1a2b3c4d", placed, "Apply"))).isEdited).toBe(true);
});

test("a restored object's spec joins our fields, and the record of a replacement does not", () => {
  const after = reclaimed(
    object(entry("velero", whole), entry("pulumi-etcd", { "f:spec": { "f:replicas": {} } }, "Apply")),
  );
  expect(after.map(({ manager, fieldsV1 }) => [manager, fieldsV1])).toEqual([
    ["pulumi-etcd", { "f:metadata": { "f:labels": labels }, "f:spec": { "f:replicas": {}, "f:selector": {} } }],
    ["velero", { "f:metadata": { "f:annotations": record } }],
  ]);
  expect(otherOwners(object(...after)).copiedBy).toEqual([]);
});

describe("before the engine writes the workload", () => {
  const shared = (...entries) =>
    sharedManagers(object(...entries))?.map(({ manager, operation, fieldsV1 }) => [manager, operation, fieldsV1]);
  const restarted = annotated("kubectl.kubernetes.io/restartedAt");

  test.each(["pulumi-kubernetes", "pulumi-kubernetes.exe", "pulumi-resource-kubernetes"])(
    "it takes all that Pulumi has created as %s",
    (manager) => {
      const ours = entry("pulumi-etcd", { "f:spec": { "f:replicas": {} } }, "Apply");
      expect(shared(entry(manager, whole), ours)).toEqual([
        ["pulumi-etcd", "Apply", { ...whole, "f:spec": { "f:replicas": {}, "f:selector": {} } }],
      ]);
    },
  );

  test("what kubectl has added to the template gets a manager that Pulumi leaves alone, once", () => {
    const label = { "f:metadata": { "f:labels": { "f:team": {} } } };
    const before = object(entry("kubectl-rollout", restarted), entry("kubectl-label", label));
    expect(shared(...before.metadata.managedFields)).toEqual([
      ["pulumi-etcd-from-kubectl", "Update", restarted],
      ["kubectl-label", "Update", label],
    ]);
    expect(shared(...sharedManagers(before))).toBeUndefined();
  });

  test.each(["pulumi-etcd-restore", "pulumi-etcd-start-over"])("it takes the replicas back from %s", (manager) => {
    const scaled = entry(manager, { "f:spec": { "f:replicas": {} } }, "Apply");
    expect(shared(scaled, entry("pulumi-etcd", whole, "Apply"))).toEqual([
      ["pulumi-etcd", "Apply", { ...whole, "f:spec": { "f:replicas": {}, "f:selector": {} } }],
    ]);
  });

  test("other managers stay as they are", () => {
    expect(shared(entry("reloader", restarted), entry("pulumi-etcd", whole, "Apply"))).toBeUndefined();
  });
});
