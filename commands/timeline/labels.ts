/** Average width of a character at the size of these labels, and the gap between two labels. */
const CHARACTER = 6.2;
const GAP = 14;

export interface Label {
  text: string;
  x: number;
}

/** The labels that fit on one line, by priority. A label that would reach beyond the right end moves to the left. */
export function placed(labels: Label[], left: number, right: number): Label[] {
  const taken: { from: number; to: number }[] = [];
  return labels.flatMap(({ text, x }) => {
    const width = text.length * CHARACTER;
    const from = Math.max(Math.min(x, right - width), left);
    const to = from + width + GAP;
    if (from + width > right || taken.some((other) => from < other.to && to > other.from)) return [];
    taken.push({ from, to });
    return [{ text, x: Math.round(from * 10) / 10 }];
  });
}
