/**
 * Draws the README's picture from the outputs of a stack whose last update has changed the CA. It needs `make build`.
 *
 *     pulumi stack output --json | node tools/timeline-picture.ts > docs/timeline.svg
 */
import { text } from "node:stream/consumers";
import { memberRows } from "../dist/commands/timeline/chart.js";
import { placed, textWidth } from "../dist/commands/timeline/labels.js";
import { type Model, modelOf } from "../dist/commands/timeline/model.js";
import { findOperation } from "../dist/commands/timeline/record.js";
import { round, Scale } from "../dist/commands/timeline/scale.js";
import { whole } from "../dist/commands/timeline/text.js";

/** About the width of a README, so that the text keeps its size there. */
const WIDTH = 820;

const STYLE = `.grid{stroke:#e2e2e2}.tick,.in-restart{text-anchor:middle}.name{text-anchor:end}.caption{fill:#5c5c5c}
.pass{fill:#f4f4f4}.follower{fill:#dcdcdc}.leader{fill:#0072b2}.restart{fill:#e69f00}.in-leader{fill:#fff}
.move path{fill:none;stroke:#0072b2;stroke-width:2}.move .head{fill:#0072b2;stroke:none}`;

function picture(model: Model): string {
  const left = Math.ceil(Math.max(...model.members.map(({ name }) => textWidth(name)))) + 24;
  const scale = new Scale(model, left, WIDTH - 36);
  const { rows, below } = memberRows(model, scale);
  const height = below + 62;
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 -24 ${WIDTH} ${height}" font-family="Helvetica, Arial, sans-serif" font-size="12" role="img" aria-label="The members restart twice for a new CA, one at a time and the leader last">`,
    "<!-- tools/timeline-picture.ts drew this from the record of a real update. -->",
    `<style>${STYLE}</style>`,
    `<rect y="-24" width="${WIDTH}" height="${height}" rx="8" fill="#fff"/>`,
    `<text x="${left}" y="-2" font-size="15" font-weight="bold">A running cluster moves to a new CA</text>`,
    ...phases(model, scale, below),
    ...scale
      .ticks(76)
      .flatMap((at) => [
        `<line class="grid" x1="${scale.x(at)}" x2="${scale.x(at)}" y1="66" y2="${below}"/>`,
        `<text class="tick" x="${scale.x(at)}" y="20">${whole(at - model.from)}</text>`,
      ]),
    ...rows,
    ...legend(left, below + 12),
    "</svg>",
  ].join("\n");
}

/** The two rolling restarts, and between them the new certificates if their caption has room. */
function phases({ passes }: Model, scale: Scale, below: number): string[] {
  const [widen, settle] = passes;
  if (widen?.label !== "widen" || settle?.label !== "settle") throw new Error("the last update did not change the CA");
  const captions = [
    { ...widen, lines: ["Rolling restart 1", "trusts both CAs"] },
    { ...settle, lines: ["Rolling restart 2", "drops the old CA"] },
    { from: widen.to, to: settle.from, lines: ["New", "certificates"] },
  ].map(({ from, to, lines }) => {
    const text = lines.toSorted((a, b) => textWidth(b) - textWidth(a))[0]!;
    const middle = scale.x((from + to) / 2);
    return { lines, middle, text, x: middle - textWidth(text) / 2 };
  });
  const shown = placed(captions, 0, WIDTH).map((label) => label.text);
  return [
    ...passes.map(
      ({ from, to }) =>
        `<rect class="pass" x="${scale.x(from)}" y="28" width="${round(scale.x(to) - scale.x(from))}" height="${below - 28}"/>`,
    ),
    ...captions
      .filter((caption) => shown.includes(caption.text))
      .flatMap(({ lines, middle }) =>
        lines.map(
          (line, row) => `<text class="caption" text-anchor="middle" x="${middle}" y="${44 + row * 15}">${line}</text>`,
        ),
      ),
  ];
}

function legend(left: number, top: number): string[] {
  const box = (kind: string) => `<rect class="${kind}" width="20" height="13"/>`;
  const entries = {
    "serves as the leader": box("leader"),
    "serves as a follower": box("follower"),
    restarts: box("restart"),
    "the leader hands over before it restarts":
      '<g class="move"><path d="M15 14V7"/><path class="head" d="M10 7H20L15 -1Z"/></g>',
  };
  let next = left;
  return Object.entries(entries).map(([label, symbol]) => {
    const x = next;
    next += Math.ceil(textWidth(label)) + 42;
    return `<g transform="translate(${x} ${top})">${symbol}<text x="26" y="11">${label}</text></g>`;
  });
}

console.log(picture(modelOf(findOperation(await text(process.stdin), undefined))));
