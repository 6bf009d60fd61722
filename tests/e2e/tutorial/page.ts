/** A block of commands in the tutorial. */
export interface Block {
  heading: string;
  commands: string;
  /** The lines of the `text` block after it. */
  shown: string[];
  /** Whether the reader presses Ctrl-C. */
  isInterrupted: boolean;
}

/** The blocks that a reader runs on the local cluster. Throws for any block that it does not understand. */
export function readBlocks(page: string): Block[] {
  const parts = /^#+ ([^\n]*)$|^```([^\n]*)\n(.*?)\n```$/gms;
  const stray = /```.*|~~~.*|<pre.*|^(?: {4}|\t).*/m.exec(page.replace(parts, ""));
  if (stray) throw new Error(`the test cannot run the block at "${stray[0]}": use a fence at the start of a line`);
  const blocks: Block[] = [];
  let heading = "";
  for (const [, title, kind, text = ""] of page.matchAll(parts)) {
    const last = blocks.at(-1);
    if (title) heading = title;
    else if (kind === "sh" || kind === "sh interrupt")
      blocks.push({ heading, commands: text, shown: [], isInterrupted: kind !== "sh" });
    else if (kind === "text" && last?.heading === heading && last.shown.length === 0) last.shown = text.split("\n");
    else throw new Error(`the test cannot run the block "${kind}" under "${heading}"`);
  }
  return blocks;
}

/** The first of the shown lines that does not end a line of the output, in their order. `...` matches any text. */
export function firstMissing(shown: string[], output: string): string | undefined {
  let rest = output;
  for (const line of shown) {
    const literals = line.split("...").map((part) => part.trim().replace(/[^\w ]/g, "\\$&"));
    const match = new RegExp(`${literals.join(".+")} *$`, "m").exec(rest);
    if (!match) return line;
    rest = rest.slice(match.index + match[0].length);
  }
  return undefined;
}
