import { readFileSync } from "node:fs";
import { join } from "node:path";
import { firstMissing, readBlocks } from "../../e2e/tutorial/page";

const PAGE = readFileSync(join(__dirname, "../../../docs/tutorial.md"), "utf8");

test("the end-to-end test can read the tutorial, and interrupts one update", () => {
  const interrupted = readBlocks(PAGE).filter(({ isInterrupted }) => isInterrupted);
  expect(interrupted.map(({ commands }) => commands)).toEqual([expect.stringMatching(/^pulumi up /)]);
});

test.each([
  ["without a language", "```\nls\n```"],
  ["of another language", "```bash\nls\n```"],
  ["in a list", "- Run:\n  ```sh\n  ls\n  ```"],
  ["without a fence", "    ls"],
  ["of output without a command", "```text\nls\n```"],
  ["for another cluster", "```sh own-cluster\nls\n```"],
])("a block %s is refused", (_, block) => {
  expect(() => readBlocks(`${PAGE}\n${block}\n`)).toThrow("cannot run the block");
});

test.each([
  ["  wrote 17 (CA)\nother\nrevision 2\n", undefined],
  ["wrote 17 (CA 2)\nrevision 2\n", "wrote ... (CA)"],
  ["wrote 17 (CA)\nrevision 25\n", "revision 2"],
  ["revision 2\nwrote 17 (CA)\n", "revision 2"],
])("the output %j lacks the line %j", (output, missing) => {
  expect(firstMissing(["wrote ... (CA)", "revision 2"], output)).toBe(missing);
});
