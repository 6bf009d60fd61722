import { distance } from "fastest-levenshtein";

/** The known names, most similar first. Case-insensitive. */
export function bySimilarity(name: string, known: readonly string[]): string[] {
  return [...known].sort((a, b) => difference(name, a) - difference(name, b));
}

/** `Did you mean ...?` if the name looks like a typo, otherwise all choices. */
export function suggestion(
  wrong: string,
  known: readonly string[],
  otherwise = `Choose from ${quoted(known)}`,
): string {
  const [nearest = ""] = bySimilarity(wrong, known);
  const isTypingError = difference(wrong, nearest) <= Math.max(2, Math.floor(wrong.length / 3));
  return isTypingError ? `Did you mean \`${nearest}\`?` : otherwise;
}

/** Whether a name is so close to a known one that it is almost certainly a typo. */
export function isMisspelt(name: string, known: readonly string[]): boolean {
  return known.some((each) => difference(name, each) <= (name.length > 8 ? 2 : 1));
}

export function quoted(names: readonly string[]): string {
  return names.map((name) => `\`${name}\``).join(", ");
}

function difference(left: string, right: string): number {
  return distance(left.toLowerCase(), right.toLowerCase());
}
