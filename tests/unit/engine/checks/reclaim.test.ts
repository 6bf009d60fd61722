import { otherOwners, reclaimFields } from "../../../../engine/checks/field-owners";
import { TEMPLATE_HASH } from "../../../../manifests";

const COPIED = { "f:spec": { "f:template": { "f:metadata": { "f:annotations": { [`f:${TEMPLATE_HASH}`]: {} } } } } };
const SCALED = { manager: "autoscaler", subresource: "scale", fieldsV1: { "f:spec": { "f:replicas": {} } } };
const objectOf = (...managedFields) => ({ apiVersion: "apps/v1", metadata: { managedFields } });

test("only the fields of a restored copy are reclaimed", async () => {
  const object = objectOf({ manager: "velero", fieldsV1: COPIED }, SCALED);
  expect(otherOwners(object)).toEqual({ copiedBy: ["velero"], isEdited: true });
  const setManagers = jest.fn();
  const kube = {
    list: async () => [objectOf()],
    get: async () => undefined,
    workload: async () => ({ object }),
    setManagers,
  };
  await reclaimFields({ kube }, { name: "db", namespace: "data" });
  const ours = expect.objectContaining({ operation: "Apply", fieldsV1: COPIED });
  expect(setManagers.mock.calls).toEqual([[object, [ours, { manager: "velero", fieldsV1: {} }, SCALED]]]);
});
