import { readFileSync } from "node:fs";
import { join } from "node:path";
import { NAMED_CHECKS } from "../../../engine/scheduling/named-checks";

test("the reference lists every named check, what else skips it, and when to skip it", () => {
  const page = readFileSync(join(__dirname, "../../../docs/reference/checks.md"), "utf8");
  const section = page.split("\n## ").find((each) => each.startsWith("Checks that you can skip"))!;
  const rows = [...section.matchAll(/^\| `(\w+)`(?: or `(\w+)`)? \|.*\| (.*) \|$/gm)];
  expect(Object.fromEntries(rows.map(([, name, partOf, skipIf]) => [name, { partOf, skipIf }]))).toEqual(NAMED_CHECKS);
});
