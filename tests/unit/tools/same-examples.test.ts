import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";

test("property tests draw the same examples every time", async () => {
  const draw = async () => await fc.sample(fc.integer(), { numRuns: 20 });
  const first = await draw();
  expect(new Set(first).size).toBeGreaterThan(10);
  expect(await draw()).toEqual(first);
});

// Otherwise a test passes before it has tried an example.
test("every property test is awaited", () => {
  const files = globSync(join(__dirname, "../../**/*.ts"));
  expect(files.filter((file) => /(?<!await )\bfc\.(assert|sample)\(/.test(readFileSync(file, "utf8")))).toEqual([]);
});
