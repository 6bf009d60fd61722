import { readFacts } from "../../../engine/adapters/hosts/facts";
import type { Host } from "../../../engine/adapters/hosts/host";

/** The first two frames of a log, in hexadecimal: the checksum, then the IDs. */
const CHECKSUM = "04000000000000840804100000000000";
const IDS = "20000000000000000801109f9ef1f8031a1608cdc2d9a5d08ba7cf8e0110b2b18f84c69286fccd01";

test.each([
  ["with all its 64 bits", CHECKSUM + IDS, "cdf818946083d8b2"],
  ["not from a record of another kind", CHECKSUM + IDS.replace("0801", "0802"), undefined],
  ["not from a log that is cut off", CHECKSUM + IDS.slice(0, -8), undefined],
  ["not from a log that ends between two fields", CHECKSUM + IDS.slice(0, 32), undefined],
  ["not from a log of zeros", "00".repeat(64), undefined],
])("the ID of the cluster is read %s", async (_, head, clusterId) => {
  const state = async () => ({ logHead: Buffer.from(head, "hex"), kept: "", place: {}, mounts: [] });
  const host = { name: "a", state, hasLogElsewhere: async () => false };
  expect(await readFacts(host as unknown as Host)).toMatchObject({ hasData: true, clusterId });
});
