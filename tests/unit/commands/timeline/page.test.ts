import * as fc from "fast-check";
import { placed, textWidth } from "../../../../commands/timeline/labels";
import { modelOf } from "../../../../commands/timeline/model";
import { page } from "../../../../commands/timeline/page";
import { type Outputs, recorded, untimed } from "./fixtures";

const draw = ({ lastOperation, members }: Outputs, path = ""): string =>
  page(modelOf({ path, operation: lastOperation, members: members.map(({ name }) => name) }));

test("the page loads nothing, and runs no script", () => {
  expect(draw(recorded())).not.toMatch(/<script|<link|<img|\b(src|href)=|url\(|@import|:\/\//i);
});

test("names and steps are escaped", () => {
  const hostile = `<script>"x" & 'y'</script>-1`;
  const text = JSON.stringify(recorded()).replaceAll("etcd-1", JSON.stringify(hostile).slice(1, -1));
  const html = draw(JSON.parse(text), hostile);
  expect(html).not.toMatch(/<script|"x"|'y'/);
  expect(html).toContain("restart &lt;script&gt;&quot;x&quot; &amp; &#39;y&#39;&lt;/script&gt;-1");
});

test("an operation without times says so, and does not claim that nothing happened", () => {
  const html = draw(untimed());
  expect(html).toMatch(/Certificates were reissued.*No times were recorded/s);
  expect(html).not.toMatch(/No member was restarted|<dt>Restarts/);
  expect(draw(recorded())).not.toContain("No times");
});

test("an operation without restarts says so", () => {
  const { lastOperation, members } = untimed();
  const html = draw({ lastOperation: { ...lastOperation, operation: "create", steps: [], restarts: [] }, members });
  expect(html).toContain("<dt>Restarts</dt><dd>none</dd>");
  expect(html).toContain("No member was restarted, and no other steps were necessary.");
  expect(html).not.toMatch(/NaN|undefined|Infinity/);
});

test("labels do not overlap, and stay within the picture", async () => {
  const label = fc.record({ text: fc.string({ maxLength: 60 }), x: fc.integer({ min: 100, max: 1100 }) });
  await fc.assert(
    fc.property(fc.array(label), (labels) => {
      const shown = placed(labels, 100, 1100).map(({ text, x }) => ({ from: x, to: x + textWidth(text) }));
      for (const { from, to } of shown) expect(from >= 100 && to <= 1100.1).toBe(true);
      for (const one of shown)
        for (const other of shown) if (one !== other) expect(one.to <= other.from || other.to <= one.from).toBe(true);
    }),
  );
});

// The widths are the sums of the font's advances at 12px.
test.each([
  ["widen: trust the new CA, too", 171.4],
  ["move: mount other Secrets", 164.8],
  ["3 min 20 s", 63.3],
  ["defragment member-0: database 2.1 GiB -> 310 MiB", 318.8],
])("%s gets the room that it needs in DejaVu Sans, and little more", (text, width) => {
  expect(placed([{ text, x: 0 }], 0, width)).toEqual([]);
  expect(placed([{ text, x: 0 }], 0, width * 1.1)).toHaveLength(1);
});
