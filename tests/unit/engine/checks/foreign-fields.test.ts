import { parseSpec } from "../../../../config";
import { keepForeignFields } from "../../../../engine/checks";
import { keepingManagers } from "../../../../engine/checks/foreign-fields";
import { Failure } from "../../../../engine/ports";
import { fullName, objectKey, objectsOf, PLAIN, renderWorkload } from "../../../../manifests";

const KEPT = "pulumi-etcd-from-kubectl";
const { spec } = parseSpec({
  tls: { issuerRef: { name: "ca" } },
  backup: { schedule: "@daily" },
  networkPolicy: {},
  monitoring: { podMonitor: {}, rules: {} },
  service: { labels: { tier: "data" } },
});
const wanted = objectsOf(spec);
const named = (key) => wanted.find((object) => objectKey(object) === key);
const entry = (manager, fieldsV1, operation = "Update") => ({ manager, operation, fieldsV1 });
const fields = (...names) => Object.fromEntries(names.map((name) => [`f:${name}`, {}]));
const labelled = (...keys) => ({ "f:metadata": { "f:labels": fields(...keys) } });
const live = (object, ...managedFields) => ({ ...object, metadata: { ...object.metadata, managedFields } });
const byManager = (entries) => entries && Object.fromEntries(entries.map((each) => [each.manager, each.fieldsV1]));
const after = (key, entries, written) => byManager(keepingManagers(live(named(key), ...entries), named(key), written));

test.each(wanted.map(objectKey))(
  "what kubectl has added to %s gets a manager that Pulumi leaves alone, once",
  (key) => {
    const added = {
      "f:metadata": { "f:labels": fields("a.example/team"), "f:annotations": fields("contact") },
      "f:spec": fields("added"),
    };
    const managers = keepingManagers(live(named(key), entry("kubectl-edit", added)), named(key));
    expect(byManager(managers)).toEqual({ [KEPT]: added });
    expect(after(key, managers)).toBeUndefined();
  },
);

test("every manager that the plugin takes is covered, and no other", () => {
  const entries = [
    entry("kubectl", labelled("a"), "Apply"),
    entry("kubectl-client-side-apply", labelled("b")),
    entry("before-first-apply", labelled("c")),
    entry("kyverno", labelled("d")),
    { ...entry("kubectl-patch", { "f:status": fields("phase") }), subresource: "status" },
  ];
  expect(after("Namespace etcd", entries)).toEqual({
    [KEPT]: labelled("a", "b", "c"),
    kyverno: labelled("d"),
    "kubectl-patch": { "f:status": fields("phase") },
  });
});

test("an edit of our own fields is left for Pulumi to undo, also within a list", () => {
  const port = (number) => ({ [`k:{"port":${number},"protocol":"TCP"}`]: fields("targetPort") });
  const edit = { "f:spec": { "f:type": {}, "f:ports": { ...port(2379), ...port(80) } } };
  expect(after("Service etcd", [entry("kubectl-edit", edit)])).toEqual({
    [KEPT]: { "f:spec": { "f:ports": port(80) } },
    "kubectl-edit": { "f:spec": { "f:type": {}, "f:ports": port(2379) } },
  });
  expect(
    after("PodDisruptionBudget etcd", [entry("kubectl-edit", { "f:spec": fields("minAvailable") })]),
  ).toBeUndefined();
});

test("all that is rendered into the workload counts as ours", () => {
  const rendered = renderWorkload(parseSpec({ workload: "PetSet" }).spec, { stage: PLAIN });
  const own = {
    "f:metadata": { "f:annotations": fields(...Object.keys(rendered.metadata.annotations)) },
    "f:spec": fields(...Object.keys(rendered.spec)),
  };
  expect(after("StatefulSet etcd", [entry("kubectl-edit", own)])).toBeUndefined();
});

test("a key that the config has dropped does not survive in a copy of our object", () => {
  const copy = (...keys) => ({ ...labelled("app.kubernetes.io/managed-by", ...keys), "f:spec": fields("ipFamilies") });
  expect(after("Service etcd", [entry("kubectl-create", copy("dropped", "team"))], ["dropped"])).toEqual({
    [KEPT]: labelled("team"),
    "kubectl-create": copy("dropped"),
  });
});

test("a kept label that the config begins to set goes to Pulumi, so that it can be removed again", () => {
  expect(after("Service etcd", [entry(KEPT, labelled("tier", "team"))])).toEqual({
    "pulumi-kubernetes": labelled("tier"),
    [KEPT]: labelled("team"),
  });
});

describe("in the cluster", () => {
  const service = named("Service etcd");
  const marked = live(service, entry("kubectl-label", labelled("team")));
  const ports = (setManagers, found = marked) => ({
    kube: { get: async (_, kind, __, name) => (`${kind} ${name}` === "Service etcd" ? found : undefined), setManagers },
    clock: { sleep: async () => {} },
  });

  test("only an object with such fields is written, again after a conflict", async () => {
    const write = jest.fn().mockRejectedValueOnce(new Failure("conflict", "changed"));
    await keepForeignFields(ports(write), wanted);
    expect(write.mock.calls.map(([object]) => object)).toEqual([marked, marked]);
  });

  test("a failure stops the update, which would remove them", async () => {
    const write = jest.fn().mockRejectedValue(new Failure("conflict", "changed"));
    await expect(keepForeignFields(ports(write), wanted)).rejects.toThrow("changed");
  });

  test("the state tells which keys were ours", async () => {
    const write = jest.fn();
    const copy = live(service, entry("kubectl-create", labelled("app.kubernetes.io/managed-by", "dropped")));
    await keepForeignFields(ports(write, copy), wanted, {
      written: { [fullName(service)]: { labels: { dropped: "" } } },
    });
    expect(write).not.toHaveBeenCalled();
  });
});
