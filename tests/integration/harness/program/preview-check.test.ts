import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PreviewCheck } from "../../../e2e/harness/program/preview-check";

const END = { summaryEvent: {} };
const CHANGE = { resourcePreEvent: { metadata: { op: "update", type: "kubernetes:core/v1:Service", urn: "etcd" } } };
const folder = mkdtempSync(join(tmpdir(), "preview-check-"));
const check = new PreviewCheck(folder);

afterAll(() => rmSync(folder, { recursive: true }));

function pulumi(args: string, events: object[] = [END], code = 0): void {
  const { command, finish } = check.begin(["pulumi", ...args.split(" ")], {});
  if (command.includes("--event-log"))
    writeFileSync(command.at(-1)!, events.map((each) => `${JSON.stringify(each)}\n`).join(""));
  finish(code, []);
}

test("an update is compared with the preview before it, and with its own", () => {
  pulumi("preview", [CHANGE, END]);
  pulumi("stack export");
  expect(() => pulumi("up --skip-preview")).toThrow("differs from its preview");
  expect(() => pulumi("up", [CHANGE, END, END])).toThrow("differs from its preview");
  expect(() => pulumi("up", [CHANGE, END, CHANGE, END])).not.toThrow();
});

test("missing events do not pass for an exact preview", () => {
  expect(() => pulumi("up", [])).toThrow("has 0 previews and updates");
});

test.each([
  ["an edit", () => writeFileSync(join(folder, "index.ts"), "edited")],
  ["a refresh", () => pulumi("refresh")],
  ["a failed update", () => pulumi("up --skip-preview", [END], 1)],
  ["a change that the case declares", () => check.forget()],
])("a preview does not hold after %s", (_, between) => {
  pulumi("preview", [CHANGE, END]);
  between();
  expect(() => pulumi("up --skip-preview")).not.toThrow();
});
