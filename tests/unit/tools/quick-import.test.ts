import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

const tests = join(__dirname, "../..");

// A module that is loaded earlier keeps the slow functions. Nothing fails then, but the file takes much longer.
test("tests import the memoization of the simulated world before the code that it applies to", () => {
  const imports = globSync("**/*.test.ts", { cwd: tests }).flatMap((file) => {
    const parts = readFileSync(join(tests, file), "utf8").split(/^import ".*world\/quick";$/m);
    return parts.length > 1 ? [{ file, isLate: / from "\./.test(parts[0]) }] : [];
  });
  expect(imports).not.toEqual([]);
  expect(imports.filter(({ isLate }) => isLate)).toEqual([]);
});
