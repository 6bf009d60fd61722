import { anchor, headingsOf, read } from "./pages";

/**
 * What messages, alerts and stack files refer to, under the first release that does: `PAGE`, `PAGE#anchor` or `PAGE (Heading)`.
 * Installed releases and old logs keep these, so add those of each new release, and remove none.
 */
const RELEASED: Record<string, string[]> = JSON.parse(read("tests/unit/docs/released-links.json"));

test.each(Object.values(RELEASED).flat())("%s still leads somewhere", (link) => {
  const [, page, fragment, title] = /^(\S+\.md)(?:#(\S+)| \((.+)\))?$/.exec(link)!;
  const headings = headingsOf(page!);
  // A reader searches the page for a title, so a link with that text serves as well as a heading.
  const linkTexts = read(page!).match(/(?<=\[)[^\]]+(?=\]\()/g) ?? [];
  if (fragment) expect(headings.map(anchor)).toContain(fragment);
  else if (title) expect([...headings, ...linkTexts]).toContain(title);
  else expect(headings).not.toEqual([]);
});
