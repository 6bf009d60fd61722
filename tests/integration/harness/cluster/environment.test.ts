import { skipReason } from "../../../e2e/harness/cluster/environment";

test.each([
  [undefined, undefined],
  ["", undefined],
  ["run", undefined],
  ["skip", "PULUMI_ETCD_E2E=skip"],
  ["skip: no root", "no root"],
])("with PULUMI_ETCD_E2E=%s the reason to skip cases on a cluster is %s", (value, reason) => {
  expect(skipReason({ ...(value !== undefined && { PULUMI_ETCD_E2E: value }) })).toBe(reason);
});
