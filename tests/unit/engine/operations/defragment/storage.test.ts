import { bytes } from "../../../../../engine/cluster";
import { storageNotes } from "../../../../../engine/operations/defragment";
import type { MemberStorage } from "../../../../../engine/ports";

const MIB = 1024 ** 2;
const GIB = 1024 * MIB;

const member = (name: string, size: number, sizeInUse: number, quota?: number) => {
  const storage: MemberStorage = { revision: 7n, size, sizeInUse, defragmentations: 0, ...(quota && { quota }) };
  return { name, ...storage };
};

test.each([
  [0, "0 B"],
  [1023, "1023 B"],
  [1536, "1.5 KiB"],
  [310 * MIB, "310 MiB"],
  [2.1 * GIB, "2.1 GiB"],
  [5000 * GIB, "5000 GiB"],
])("%d bytes are %s", (size, text) => {
  expect(bytes(size)).toBe(text);
});

test("there is no note on databases with little free space, far from their quota", () => {
  expect(storageNotes([])).toEqual([]);
  expect(storageNotes([member("db-0", GIB, GIB, 2 * GIB), member("db-1", 90 * MIB, MIB, 2 * GIB)])).toEqual([]);
  // Without a quota, no size is too large.
  expect(storageNotes([member("db-0", 100 * GIB, 99 * GIB)])).toEqual([]);
});

test("the database with the most free space is named, with its figures", () => {
  const notes = storageNotes([member("db-0", GIB, 0.4 * GIB, 2 * GIB), member("db-1", 1.5 * GIB, 0.3 * GIB, 2 * GIB)]);
  expect(notes).toEqual([
    "db-1: 1.2 GiB of the 1.5 GiB of its database are free. To return them to the volume, set etcd:maintenance.defragment to a new value",
  ]);
});

test("a database near its quota comes first", () => {
  const notes = storageNotes([member("db-0", 1.7 * GIB, 0.3 * GIB, 2 * GIB), member("db-1", 1.9 * GIB, GIB, 2 * GIB)]);
  expect(notes).toEqual([
    expect.stringMatching(/^db-1: the database uses 1\.9 GiB of its quota of 2\.0 GiB, and needs 1\.0 GiB of that\./),
  ]);
});
