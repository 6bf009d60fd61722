import { parseSpec } from "../../../../config";
import { syncMetadata } from "../../../../engine/tls/metadata";

const ADDED = { labels: { team: "shop" } };
const specOf = (added) =>
  parseSpec({ tls: { ca: {}, clients: [{ name: "shop", ...added }], trustBundle: added } }).spec;

test.each([
  ["new labels are written without a step", {}, ADDED, { metadata: {} }, 0, 2],
  ["labels that left the config are withdrawn", ADDED, {}, { metadata: ADDED }, 0, 2],
  ["labels that somebody has removed are restored", ADDED, ADDED, { metadata: {} }, 2, 2],
  ["deleted objects are not created empty", ADDED, ADDED, undefined, 1, 0],
])("%s", async (_, before, after, live, steps, writes) => {
  const [apply, note] = [jest.fn(), jest.fn()];
  const cluster = {
    spec: specOf(after),
    get: async () => live,
    retry: (_, call) => call(),
    ports: { kube: { apply } },
  };
  const update = { cluster, previous: specOf(before), journal: { note } };
  expect((await syncMetadata.plan(update)).steps).toHaveLength(steps);
  await syncMetadata.run(update);
  expect(apply.mock.calls.map(([{ metadata }]) => metadata.labels)).toEqual(Array(writes).fill(after.labels));
  expect(note).toHaveBeenCalledTimes(Math.min(steps, writes));
});
