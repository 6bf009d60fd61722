import { parseHosts } from "../../../../config";
import { oneClusterProblems } from "../../../../engine/hosts/stranded";

const hosts = [0, 1, 2].map((ordinal) => ({ name: `db-${ordinal}`, address: `10.0.0.${10 + ordinal}` }));
const { spec } = parseHosts({ hosts });

const rulesWith = (last: object) =>
  oneClusterProblems(
    spec,
    hosts.map(({ name }, index) => ({ name, clusterId: "c1", memberId: `m${index}`, ...(index === 2 && last) })),
  ).map(({ rule }) => rule);

test("members with expired certificates are restarted only if their logs prove one cluster", () => {
  expect(rulesWith({})).toEqual([]);
  expect(rulesWith({ clusterId: "c2" })).toEqual([expect.stringContaining("db-1 has c1, db-2 has c2")]);
  expect(rulesWith({ memberId: "m0" })).toEqual([expect.stringContaining("the data of the same member")]);
  expect(rulesWith({ clusterId: undefined })).toEqual([expect.stringContaining("db-2 has no readable etcd log")]);
});
