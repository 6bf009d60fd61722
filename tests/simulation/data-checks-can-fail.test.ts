import "./world/quick";
import { ledgerName } from "../../config";
import { Clearance } from "../../engine/operations/restore/clearance";
import { Proof } from "../../engine/operations/restore/proof";
import { DataRestore } from "../../engine/operations/restore/restore";
import { NO_REQUEST, Stack } from "./world/data";

/** Each promise about data is broken once, by taking a precaution out of the engine. */

let stack: Stack;
beforeEach(async () => {
  stack = await Stack.running();
});
afterEach(() => jest.restoreAllMocks());

const readNoVolumes = () =>
  jest.spyOn(Clearance.prototype as unknown as { read(): Promise<[]> }, "read").mockResolvedValue([]);

const forgetLedger = (): boolean => stack.world.configMaps.delete(ledgerName(stack.world.spec));

test("a recovery that does not read the other volumes deletes the newest copy", async () => {
  jest.spyOn(Proof.prototype, "compare").mockResolvedValue();
  readNoVolumes();
  stack.harm("stalled", 1);
  stack.harm("stalled", 0, 2);
  await stack.up({ recover: "db-1" });
  expect(() => stack.verify()).toThrow(/the newest good copy of the data is deleted: data-db-2/);
});

test("so does a restore that only says that it has saved the data", async () => {
  jest.spyOn(DataRestore.prototype as unknown as { save(): Promise<string> }, "save").mockResolvedValue("saved.db");
  await stack.up({ restore: stack.snapshot() });
  expect(() => stack.verify()).toThrow(/the newest good copy of the data is deleted/);
});

test("so does a restore that saves the data only before the members stop", async () => {
  readNoVolumes();
  await stack.up({ restore: stack.snapshot() });
  expect(() => stack.verify()).toThrow(/the newest good copy of the data is deleted/);
});

test("without the ledger, a revert restores again", async () => {
  const restore = stack.snapshot();
  await stack.succeed({ restore });
  await stack.succeed(NO_REQUEST);
  forgetLedger();
  await stack.up({ restore });
  expect(() => stack.verify()).toThrow(/the data is replaced although no new value asks for it/);
});

test("without the ledger, a revert replaces again", async () => {
  await stack.succeed({ replace: "db-1" });
  await stack.succeed(NO_REQUEST);
  forgetLedger();
  await stack.up({ replace: "db-1" });
  expect(() => stack.verify()).toThrow(/db-1 is replaced although no new value asks for it/);
});

test("without the ledger and without a member to ask, revisions go back", async () => {
  const [older, newer] = stack.world.snapshots.ordinary;
  await stack.succeed({ restore: newer });
  stack.harm("damaged", 0, 1, 2);
  forgetLedger();
  await stack.up({ restore: older, discard: true });
  expect(() => stack.verify()).toThrow(/clients see the revision go back/);
});

test("without the ledger, retention deletes the snapshot in use", async () => {
  stack.schedule(0);
  stack.world.timeline.after(2500, forgetLedger);
  await stack.up({ restore: stack.world.snapshots.ordinary[0] });
  expect(() => stack.verify()).toThrow(/retention deletes \S+ while it is being restored/);
});
