/** Pulumi indents messages by four characters, and a line has at most 100. */
const WIDTH = 96;

/** The programs that messages tell people to run. */
export const PROGRAMS =
  "kubectl|helm|cmctl|pulumi|etcdctl|etcdutl|systemctl|journalctl|ssh|ssh-key\\w+|openssl|keytool|rclone";

/** Commands appear in backticks, or alone in parentheses. */
const COMMAND = `\`((?:${PROGRAMS}) [^\`]*)\`|\\(((?:${PROGRAMS}) [^()]*)\\)`;
const WORD = new RegExp(` *(?:${COMMAND}|\`[^\`]*\`|\\S)+`, "g");
const PUNCTUATED_COMMAND = new RegExp(`^ *\\(?(?:${COMMAND})[).,;:]*$`);

/**
 * Wraps a line between words, outside backticks where possible. A command is never split: a long one gets its own line,
 * so that it can be pasted. `taken`: the width of what Pulumi prints before the first word.
 */
export function wrap(line: string, taken = 0): string {
  // Continuation lines of a table row stay in their column.
  const indent = " ".repeat(/^ +\w+ {2,}/.exec(line)?.[0].length ?? line.search(/\S|$/) + 4);
  const isTooLong = (word: string): boolean => indent.length + word.trim().length > WIDTH;
  const words = (line.match(WORD) ?? []).flatMap((word) =>
    isTooLong(word) && !commandIn(word) ? word.match(/ *\S+/g)! : [word],
  );
  const lines = [words.shift() ?? ""];
  let isClosed = false;
  for (const word of words) {
    const command = isTooLong(word) ? commandIn(word) : undefined;
    const fits = !isClosed && (lines.length === 1 ? taken : 0) + lines.at(-1)!.length + word.length <= WIDTH;
    lines.push(fits && !command ? lines.pop() + word : indent + (command ?? word.trim()));
    isClosed = command !== undefined;
  }
  return lines.join("\n");
}

function commandIn(word: string): string | undefined {
  const [, inBackticks, inParentheses] = PUNCTUATED_COMMAND.exec(word) ?? [];
  return inBackticks ?? inParentheses;
}

export function wrapWarning(text: string): string {
  return text.replace(/.+/g, (line) => wrap(line, "warning: ".length));
}
