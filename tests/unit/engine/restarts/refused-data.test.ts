import { mayGoBack } from "../../../../engine/restarts";
import { plainSpec } from "../../../simulation/world";

test.each([
  ["every member has refused its data", 2, ["v2-data", "v2-data"], true],
  ["one member may have started", 2, ["v2-data", undefined], false],
  ["one pod is missing", 2, ["v2-data"], false],
  ["the workload is scaled to zero, so that no pod proves anything", 0, [], false],
])("going back to the previous minor version, if %s", (_, replicas, exits, isAllowed) => {
  const workload = { replicas, object: { spec: { template: { spec: { containers: [{ image: "etcd:v3.6.18" }] } } } } };
  const pods = exits.map((exit) => ({ exit }));
  expect(mayGoBack({ workload, pods }, plainSpec(1, { version: "3.5.37" }))).toBe(isAllowed);
});
