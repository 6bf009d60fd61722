import { type Permission, prefixRange } from "../../../../engine/ports";
import { lostRights } from "../../../../engine/users/losses";

const under = (prefix: string, access: Permission["access"] = "readwrite"): Permission => ({
  access,
  ...prefixRange(prefix),
});
const only = (key: string): Permission => ({ access: "readwrite", key, rangeEnd: "" });

test.each([
  ["a wider prefix", [under("/a/b")], [under("/a/")], []],
  ["every key", [under("/a/"), only("b")], [under("")], []],
  ["a prefix around a key", [only("/a/b")], [under("/a/")], []],
  ["rights in two permissions", [under("/a/")], [under("/a/", "read"), under("/", "write")], []],
  ["a narrower prefix", [under("/a/")], [under("/a/b")], ["read", "write"]],
  ["a prefix instead of every key", [under("")], [under("/")], ["read", "write"]],
  ["a key instead of a prefix", [under("/a")], [only("/a")], ["read", "write"]],
  ["the prefix before a key", [only("b")], [under("a")], ["read", "write"]],
  ["a later prefix", [under("/a/")], [under("/b/")], ["read", "write"]],
  ["only writing", [under("/a/")], [under("/a/", "write")], ["read"]],
])("what is lost with %s", (_, before, after, lost) => {
  expect(lostRights(before, after)).toEqual(lost);
});
