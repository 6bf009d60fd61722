import { median, seconds, type TimeRow } from "./results";

const LEFT = 210;
const BARS = 380;
const WIDTH = 790;
const STEP = 26;
const TOP = 36;

/** A bar for each time that has a goal, scaled so that all goals lie on one line. */
export function chart(rows: TimeRow[]): string {
  const bars = rows.flatMap(({ what, samplesMs, goal }) => (goal ? [{ what, ms: median(samplesMs), ...goal }] : []));
  const goalWidth = Math.round(BARS / Math.max(1, ...bars.map(({ ms, limitMs }) => ms / limitMs)));
  const height = TOP + bars.length * STEP + 8;
  const drawn = bars.flatMap(({ what, ms, limitMs }, index) => {
    const y = TOP + index * STEP;
    const [color, word] = ms <= limitMs ? ["#0072b2", "within"] : ["#d55e00", "over"];
    return [
      `<text x="${LEFT - 8}" y="${y + 14}" text-anchor="end">${what}</text>`,
      `<rect x="${LEFT}" y="${y}" width="${Math.round((goalWidth * ms) / limitMs)}" height="18" fill="${color}"/>`,
      `<text x="${LEFT + BARS + 10}" y="${y + 14}">${seconds(ms)}, ${word} ${seconds(limitMs)}</text>`,
    ];
  });
  return `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}" font-family="sans-serif" font-size="13" role="img">
<title>Times against their goals</title>
<rect width="100%" height="100%" fill="#fff"/>
${drawn.join("\n")}
<path d="M${LEFT + goalWidth} ${TOP - 8}V${height - 8}" stroke="#000" stroke-dasharray="4 3"/>
<text x="${LEFT + goalWidth}" y="${TOP - 14}" text-anchor="middle">goal</text>
</svg>
`;
}
