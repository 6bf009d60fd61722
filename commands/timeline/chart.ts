import { type Label, placed, textWidth } from "./labels";
import type { Member, Model, Span } from "./model";
import { round, Scale } from "./scale";
import { clock, duration, escaped, whole } from "./text";
import type { Write } from "./writes";
import { writesLane } from "./writes-lane";

const WIDTH = 1160;
const AXIS = 62;
const ROW = 40;
const BAR = 24;
const STEPS_LANE = 54;
/** Longer names are cut at the beginning, because the members differ at the end. */
const NAME_LENGTH = 24;

/** Longer captions for the rolling restarts that are labelled by their purpose. */
const PURPOSES: Record<string, string> = {
  widen: "widen: trust the new CA, too",
  settle: "settle: drop the old CA",
  move: "move: mount other Secrets",
};

/** Members as rows, time from left to right. */
export function chart(model: Model, writes: Write[] | undefined): string {
  const names = ["slowest write", ...model.members.map(({ name }) => shortName(name))];
  const scale = new Scale(model, Math.ceil(Math.max(...names.map((name) => textWidth(name, 13)))) + 14, WIDTH - 12);
  const { rows, below } = memberRows(model, scale);
  const lane = writes ? writesLane(writes, scale, below + STEPS_LANE) : { svg: "", height: 0 };
  const height = below + STEPS_LANE + lane.height;
  return [
    `<svg viewBox="0 0 ${WIDTH} ${height}" role="img" aria-label="Timeline of the members">`,
    ...passes(model, scale, below),
    ...axis(scale, height),
    ...rows,
    ...otherSteps(model, scale, below),
    lane.svg,
    "</svg>",
  ].join("\n");
}

/** Draws the members' bars and the arrows between them. `below`: the y position where they end. */
export function memberRows(model: Model, scale: Scale): { rows: string[]; below: number } {
  const bars = model.members.flatMap((member, row) => memberRow(member, scale, middle(row)));
  return { rows: [...bars, ...moves(model, scale)], below: AXIS + model.members.length * ROW };
}

const middle = (row: number) => AXIS + row * ROW + ROW / 2;

function shortName(name: string): string {
  return name.length <= NAME_LENGTH ? name : `…${name.slice(1 - NAME_LENGTH)}`;
}

function axis(scale: Scale, height: number): string[] {
  const { from } = scale.span;
  const ticks = scale.ticks(84);
  const showClock = (ticks[1] ?? 0) - from >= 1000;
  return ticks.flatMap((at) => {
    const x = scale.x(at);
    return [
      `<line class="grid" x1="${x}" x2="${x}" y1="36" y2="${height}"/>`,
      `<text class="tick" x="${x}" y="14">${whole(at - from)}</text>`,
      showClock || at === from ? `<text class="clock" x="${x}" y="30">${clock(at)}</text>` : "",
    ];
  });
}

function passes({ passes }: Model, scale: Scale, below: number): string[] {
  return passes.flatMap(({ label, from, to }) => {
    const [x, width] = extent(scale, { from, to });
    const text = [PURPOSES[label], label].find((each) => each !== undefined && textWidth(each) < width);
    return [
      `<rect class="pass" x="${x}" y="38" width="${round(width - 2)}" height="${below - 38}"/>`,
      text ? `<text class="pass-label" x="${round(x + width / 2)}" y="53">${escaped(text)}</text>` : "",
    ];
  });
}

function memberRow({ name, leads, restarts }: Member, scale: Scale, y: number): string[] {
  const bar = (kind: string, span: Span, title: string) => {
    const [x, width] = extent(scale, span);
    const top = y - BAR / 2;
    return `<rect class="${kind}" x="${x}" y="${top}" width="${width}" height="${BAR}"><title>${escaped(title)}</title></rect>`;
  };
  return [
    `<text class="name" x="${scale.left - 12}" y="${y + 4}"><title>${escaped(name)}</title>${escaped(shortName(name))}</text>`,
    bar("follower", scale.span, name),
    ...leads.flatMap((span) => [
      bar("leader", span, `${name} leads from ${clock(span.from)} to ${clock(span.to)}`),
      leaderLabel(span, restarts, scale, y),
    ]),
    ...restarts.map((span) => bar("restart", span, `${name} restarts at ${clock(span.from)}: ${took(span)}`)),
    ...restarts.map((span) => restartLabel(span, [...restarts, ...leads], scale, y)),
  ];
}

/** Placed in the leader's bar, before any restart that overlaps it. */
function leaderLabel(span: Span, restarts: Span[], scale: Scale, y: number): string {
  const restart = restarts.find(({ from, to }) => to > span.from && from < span.to);
  const [x, width] = extent(scale, { from: span.from, to: restart?.from ?? span.to });
  return width < textWidth("leader") + 8
    ? ""
    : `<text class="in-leader" x="${round(x + 8)}" y="${y + 4}">leader</text>`;
}

/** Placed in the bar if it is wide enough, or else next to it if there is space before the next bar. */
function restartLabel(span: Span, bars: Span[], scale: Scale, y: number): string {
  const [x, width] = extent(scale, span);
  const text = took(span);
  const needed = textWidth(text) + 4;
  if (width >= needed) return `<text class="in-restart" x="${round(x + width / 2)}" y="${y + 4}">${text}</text>`;
  const later = bars.filter(({ from }) => from > span.from).map(({ from }) => scale.x(from));
  const space = Math.min(scale.right, ...later) - (x + width);
  if (space >= needed) return `<text class="beside" x="${round(x + width + 4)}" y="${y + 4}">${text}</text>`;
  return "";
}

function took({ from, to }: Span): string {
  return duration(to - from);
}

/** Arrows from the old leader to the new one. */
function moves({ moves, members }: Model, scale: Scale): string[] {
  const rowOf = (name: string) => members.findIndex((member) => member.name === name);
  return moves.map(({ at, from, to }) => {
    const [start, end] = [middle(rowOf(from)), middle(rowOf(to))];
    const down = end > start ? 1 : -1;
    const x = scale.x(at);
    const tip = end - (down * BAR) / 2;
    const title = `${clock(at)}: leadership moved from ${from} to ${to}`;
    const head = `M${round(x - 5)} ${tip - down * 8}L${round(x + 5)} ${tip - down * 8}L${x} ${tip}Z`;
    const shaft = `M${x} ${start + (down * BAR) / 2}V${tip - down * 8}`;
    return `<g class="move"><title>${escaped(title)}</title><path d="${shaft}"/><path class="head" d="${head}"/></g>`;
  });
}

/** What the update did between the restarts. The longest steps have a label. */
function otherSteps({ steps, passes, from, to }: Model, scale: Scale, top: number): string[] {
  const others = steps.filter(({ restart }) => !restart);
  const bars = others.map((step) => {
    const [x, width] = extent(scale, step);
    const title = `${clock(step.from)}: ${step.text}: ${took(step)}`;
    return `<rect class="other" x="${x}" y="${top + 10}" width="${width}" height="10"><title>${escaped(title)}</title></rect>`;
  });
  // The rolling restart has its own label above.
  const withoutPass = (text: string) => {
    const pass = passes.find(({ label }) => text.startsWith(`${label}: `));
    return pass ? text.slice(pass.label.length + 2) : text;
  };
  const labels = others
    .filter((step) => step.to - step.from >= (to - from) / 50)
    .sort((a, b) => b.to - b.from - (a.to - a.from))
    .map((step): Label => ({ text: withoutPass(step.text), x: scale.x(step.from) }));
  return [
    `<text class="name" x="${scale.left - 12}" y="${top + 20}">other steps</text>`,
    ...bars,
    ...placed(labels, scale.left, scale.right).map(
      ({ text, x }) => `<text class="step" x="${x}" y="${top + 36}">${escaped(text)}</text>`,
    ),
  ];
}

/** Position and width. The minimum width keeps short periods visible. */
function extent(scale: Scale, { from, to }: Span): [x: number, width: number] {
  const x = scale.x(from);
  return [x, Math.max(round(scale.x(to) - x), 2)];
}
