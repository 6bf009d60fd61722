import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

const FOLDER = join(__dirname, "../../../docs/previews");
const SCHEME_CHANGES = ["add-tls.txt", "remove-tls.txt"];

/** Number of lines that the product's own resources take, with their messages. */
function ownLines(lines: string[]): number {
  let own = 0;
  let isOwn = true;
  for (const line of lines) {
    const row = /^(?: {4}){0,2}[-+~>] (\S+:\S+): \(/.exec(line);
    if (row) isOwn = row[1]!.startsWith("pulumi-nodejs:dynamic/etcd:");
    // Messages of resources are not indented.
    if (isOwn || !line.startsWith(" ")) own += 1;
  }
  return own;
}

test.each(SCHEME_CHANGES)("%s can be read: 250 lines with all Kubernetes objects, 60 of the product's own", (file) => {
  const lines = readFileSync(join(FOLDER, file), "utf8").trimEnd().split("\n");
  expect(lines.length).toBeLessThanOrEqual(250);
  expect(ownLines(lines)).toBeLessThanOrEqual(60);
});

test.each(readdirSync(FOLDER))("%s shows the changed fields and the cost once, and no internal inputs", (file) => {
  const printed = readFileSync(join(FOLDER, file), "utf8");
  expect(printed).toMatch(/^\s*tls(\.\S+)?: .* => .*$/m);
  expect(printed.match(/^\s*costs: /gm) ?? []).toHaveLength(1);
  expect(printed).not.toMatch(/resourceUrn|dryRun|__\w+/);
});
