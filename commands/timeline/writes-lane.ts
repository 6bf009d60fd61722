import { round, type Scale } from "./scale";
import { whole } from "./text";
import { slowest, type Write } from "./writes";

const HEIGHT = 96;
/** The width of a column. Each column shows the slowest write that started in its interval. */
const COLUMN = 3;
const TOPS = [10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10_000, 20_000, 60_000];

/** The latency of writes, on the time axis of the members. */
export function writesLane(writes: Write[], scale: Scale, top: number): { svg: string; height: number } {
  const longest = slowest(writes);
  const most = TOPS.find((each) => each >= longest) ?? longest;
  const bottom = top + HEIGHT;
  const y = (ms: number) => round(bottom - (ms / most) * (HEIGHT - 16));
  const bars = columns(writes, scale).map(({ x, ms, ok }) => {
    const height = Math.max(bottom - y(ms), 1);
    return `<rect class="${ok ? "write" : "failed"}" x="${x}" y="${round(bottom - height)}" width="${COLUMN - 0.5}" height="${round(height)}"/>`;
  });
  const lines = [most, most / 2].map(
    (ms) =>
      `<line class="level" x1="${scale.left}" x2="${scale.right}" y1="${y(ms)}" y2="${y(ms)}"/><text class="unit" x="${scale.left - 12}" y="${y(ms) + 4}">${whole(ms)}</text>`,
  );
  const name = `<text class="name" x="${scale.left - 12}" y="${bottom - 2}">slowest write</text>`;
  return { svg: [...lines, ...bars, name].join("\n"), height: HEIGHT + 6 };
}

function columns(writes: Write[], scale: Scale): { x: number; ms: number; ok: boolean }[] {
  const found = new Map<number, { x: number; ms: number; ok: boolean }>();
  for (const { at, ms, ok } of writes) {
    const x = Math.floor((scale.x(at) - scale.left) / COLUMN) * COLUMN + scale.left;
    const column = found.get(x) ?? { x: round(x), ms: 0, ok: true };
    found.set(x, { ...column, ms: Math.max(column.ms, ms), ok: column.ok && ok });
  }
  return [...found.values()];
}
