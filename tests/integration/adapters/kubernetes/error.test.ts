import { describeProblem } from "../../../../config";
import { KubeError } from "../../../../engine/adapters/kubernetes/error";

const forbidden = (detail: string) =>
  new KubeError({ server: "https://a", verb: "apply", object: "Pod db/a", reason: "Forbidden", status: 403, detail });

test.each([
  ['pods "a" is forbidden: User "ci" cannot patch resource "pods" in API group "" in the namespace "db"', true],
  ['forbidden: User "ci" cannot get path "/apis"', true],
  ["Forbidden", true],
  ['persistentvolumeclaims "a" is forbidden: only dynamically provisioned pvc can be resized', false],
  ['pods "a" is forbidden: exceeded quota: small, requested: pods=1', false],
  ['secrets "a" is forbidden: unable to create new content in namespace db because it is being terminated', false],
  ['admission webhook "policy.example.org" denied the request: the label team is required', false],
])("after the 403 `%s`, the advice is to grant a permission: %s", (detail, isRbac) => {
  expect(forbidden(detail).message.includes("Grant this verb")).toBe(isRbac);
});

test("a problem that quotes such an error has one full stop before its fix", () => {
  const rule = `cannot grow: ${forbidden("Forbidden").message}`;
  expect(describeProblem({ path: "etcd:storage.size", rule, fix: "Set it back" })).toMatch(/context\. Set it back$/);
});
