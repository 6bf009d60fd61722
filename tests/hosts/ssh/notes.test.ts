import { parseHosts } from "../../../config";
import { readState } from "../../../engine/adapters/hosts/host-state";
import { NotesFiles } from "../../../engine/adapters/hosts/notes";

const { spec } = parseHosts({ hosts: [{ name: "a", address: "10.0.0.1" }] });

function notesOn(copies, inLease) {
  const hosts = copies.map((_, i) => ({
    layout: () => ({ notes: "ledger.json", inUse: "in-use" }),
    state: async () => readState(spec.hosts, { notes: copies[i] }),
    write: async (files) => {
      copies[i] = files.find(({ path }) => path === "ledger.json").content;
    },
  }));
  return new NotesFiles(hosts, {
    read: async () => ({ metadata: { annotations: { "pulumi-etcd/ledger": inLease } } }),
  });
}

test("the newest copy counts, whichever host has lost or damaged its own", async () => {
  const copies = ["", '{"serial":1,"ledger":"old"}', '{"serial":2,"ledger":"new"}', '{"serial":9,"le'];
  const notes = notesOn(copies, "older");
  expect((await notes.read()).text).toBe("new");
  await notes.change({ annotations: { a: "b" } });
  expect(copies.map((copy) => JSON.parse(copy).ledger)).toEqual(["new", "new", "new", "new"]);
});

test("a ledger in the Lease counts until one is written", async () => {
  const notes = notesOn(["", ""], "in the Lease");
  await notes.change({ annotations: {} });
  expect((await notes.read()).text).toBe("in the Lease");
  await notes.write(undefined, "in the file");
  expect((await notes.read()).text).toBe("in the file");
});
