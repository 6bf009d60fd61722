import { readFileSync } from "node:fs";
import { join } from "node:path";

const read = (path: string) => readFileSync(join(__dirname, "../../..", path), "utf8");

/** `make typecheck` compiles these files, and tests run the examples. */
test.each([
  ["README.md", ["examples/cert-manager/index.ts"]],
  ["docs/production.md", ["examples/production/index.ts"]],
  ["docs/hosts.md", ["examples/hosts/index.ts", "tests/unit/docs/programs/machines.ts"]],
  ["docs/hosts-adoption.md", ["tests/unit/docs/programs/adoption.ts"]],
])("the programs in %s are those of %j", (page, files) => {
  const blocks = read(page).matchAll(/^```ts\n(.*?)^```$/gms);
  expect([...blocks].map(([, program]) => program)).toEqual(files.map(read));
});
