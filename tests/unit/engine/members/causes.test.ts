import { remedyFor } from "../../../../engine/members/causes";
import { VOLUME_PATH } from "../../../../manifests";

test.each([
  [`mkdir ${VOLUME_PATH}/data: permission denied`, true],
  [`write ${VOLUME_PATH}/data: no space left on device`, false],
  ["open /etc/other: permission denied", false],
])("the remedy for %j names fsGroup: %s", (cause, isNamed) => {
  expect(remedyFor({ spec: {} }, { kind: "crash", cause }).includes("fsGroup")).toBe(isNamed);
});
