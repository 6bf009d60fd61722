import { readFileSync } from "node:fs";
import { join } from "node:path";
import { LIMITS, sizeText } from "../../../config";

test("the reference states every limit", () => {
  const [table] = readFileSync(join(__dirname, "../../../docs/reference/limits.md"), "utf8").split("\n## ");
  const stated = table.match(/(?<=\| )\d[^|]*(?= \|$)/gm);
  const texts = Object.entries(LIMITS).map(([name, value]) =>
    name.endsWith("Size") ? sizeText(value) : value.toLocaleString("en-US"),
  );
  expect(stated).toEqual(texts);
});
