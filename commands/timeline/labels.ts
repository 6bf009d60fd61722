/** The gap between two labels. */
const GAP = 14;

/** Upper limits for the widths of characters in DejaVu Sans, in em. It is the widest of the usual fallback fonts. */
const WIDTHS: [RegExp, number][] = [
  [/[ ijlIJ.,:;'/]/, 0.34],
  [/[frt()-]/, 0.42],
  [/[mwMW]/, 1],
  [/[a-z\d]/, 0.64],
  [/[A-Z]/, 0.79],
];

/** Estimates the width of a label. It cannot be measured, because the viewer chooses the font. */
export function textWidth(text: string, fontSize = 12): number {
  const widths = [...text].map((character) => WIDTHS.find(([kind]) => kind.test(character))?.[1] ?? 1);
  return fontSize * widths.reduce((sum, width) => sum + width, 0);
}

export interface Label {
  text: string;
  x: number;
}

/** The labels that fit on one line, by priority. A label that would reach beyond the right end moves to the left. */
export function placed(labels: Label[], left: number, right: number): Label[] {
  const taken: { from: number; to: number }[] = [];
  return labels.flatMap(({ text, x }) => {
    const width = textWidth(text);
    const from = Math.max(Math.min(x, right - width), left);
    const to = from + width + GAP;
    if (from + width > right || taken.some((other) => from < other.to && to > other.from)) return [];
    taken.push({ from, to });
    return [{ text, x: Math.round(from * 10) / 10 }];
  });
}
