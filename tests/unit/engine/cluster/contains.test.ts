import { contains } from "../../../../engine/cluster/contains";

const live = { replicas: 3, selector: { app: "db", pod: "db-0" }, ports: [{ port: 2379, protocol: "TCP" }] };

test.each<[string, unknown]>([
  ["an equal object", live],
  ["some fields of an object", { selector: { app: "db" } }],
  ["some fields of a list's items", { ports: [{ port: 2379 }] }],
  // The API server omits empty objects.
  ["an empty object in the place of a missing field", { template: {} }],
  ["a field that is undefined", { replicas: 3, volumes: undefined }],
])("a live object contains %s", (_, wanted) => expect(contains(live, wanted)).toBe(true));

test.each<[string, unknown]>([
  ["another value", { replicas: 5 }],
  ["a missing field", { volumes: [] }],
  ["an object in the place of a value", { replicas: { min: 3 } }],
  ["an object in the place of a missing field", { template: { spec: { hostNetwork: true } } }],
  ["a longer list", { ports: [{ port: 2379 }, { port: 2380 }] }],
  ["a list in the place of an object", { selector: ["db"] }],
  ["null in the place of an object", { selector: null }],
])("a live object does not contain %s", (_, wanted) => expect(contains(live, wanted)).toBe(false));
