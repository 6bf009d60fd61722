/** Pulumi indents messages by four characters, and a line has at most 100. */
const WIDTH = 96;

/** Breaks a line between words, and outside of backticks if it can. `taken`: what Pulumi prints before the first word. */
export function wrap(line: string, taken = 0): string {
  // The rest of a table's row stays in its column.
  const indent = " ".repeat(/^ +\w+ {2,}/.exec(line)?.[0].length ?? line.search(/\S|$/) + 4);
  const words = (line.match(/ *(?:`[^`]*`|\S)+/g) ?? []).flatMap((word) =>
    indent.length + word.trim().length > WIDTH ? word.match(/ *\S+/g)! : [word],
  );
  const lines = [words.shift() ?? ""];
  for (const word of words) {
    const fits = (lines.length === 1 ? taken : 0) + lines.at(-1)!.length + word.length <= WIDTH;
    lines.push(fits ? lines.pop() + word : indent + word.trim());
  }
  return lines.join("\n");
}

export function wrapWarning(text: string): string {
  return text.replace(/.+/g, (line) => wrap(line, "warning: ".length));
}
