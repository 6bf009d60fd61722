import { same } from "../../config";
import type { ArgumentEdit } from "../ports";

/** An expression that is printed as it is. */
export class Code {
  constructor(readonly text: string) {}
}

type Node = Record<string | number, unknown>;

/**
 * Formats the arguments that these edits change, in full, as TypeScript to paste into the program. An edit without a
 * value removes its key.
 */
export function argumentsBlock(program: Record<string, unknown>, edits: ArgumentEdit[]): string[] {
  const result = edited(program, edits);
  const keys = [...new Set(edits.map(([[key]]) => String(key)))];
  return keys.flatMap((key) => `${keyOf(key)}: ${literal(result[key], "")},`.split("\n"));
}

/** A copy of the arguments with these edits. */
export function edited(program: Record<string, unknown>, edits: ArgumentEdit[]): Record<string, unknown> {
  const copy: Node = JSON.parse(JSON.stringify(program));
  for (const edit of edits) apply(copy, edit);
  return copy;
}

function apply(root: Node, [path, value, when]: ArgumentEdit): void {
  const key = path.at(-1) as string;
  const parent = path.slice(0, -1).reduce<Node>((node, step, index) => childOf(node, step, path[index + 1]!), root);
  const current = parent[key];
  if (when === "unless set" && current != null) return;
  const copy = value instanceof Code ? value : structuredClone(value);
  if (when === "instead" || !Array.isArray(current) || !Array.isArray(copy)) parent[key] = copy;
  else parent[key] = [...current, ...copy.filter((entry) => !current.some((each) => same(each, entry)))];
}

function childOf(node: Node, step: ArgumentEdit[0][number], next: ArgumentEdit[0][number]): Node {
  if (typeof step !== "object") {
    if (typeof node[step] !== "object" || node[step] === null) node[step] = typeof next === "string" ? {} : [];
    return node[step] as Node;
  }
  const list = node as unknown as Node[];
  const found = list.find((entry) => Object.entries(step).every(([field, value]) => same(entry[field], value)));
  if (!found) list.push({ ...step });
  return found ?? list.at(-1)!;
}

function keyOf(key: string): string {
  return /^[A-Za-z]\w*$/.test(key) ? key : JSON.stringify(key);
}

/** Longer values get a line for each entry. */
const WIDTH = 64;

function literal(value: unknown, indent: string): string {
  if (value instanceof Code) return value.text;
  if (typeof value !== "object" || value === null) return String(JSON.stringify(value));
  const inner = `${indent}  `;
  const [open, close, entries] = Array.isArray(value)
    ? ["[", "]", value.map((each) => literal(each, inner))]
    : [
        "{ ",
        " }",
        Object.entries(value).flatMap(([key, each]) =>
          each === undefined ? [] : `${keyOf(key)}: ${literal(each, inner)}`,
        ),
      ];
  const line = entries.length === 0 ? open.trim() + close.trim() : open + entries.join(", ") + close;
  if (line.length <= WIDTH && !line.includes("\n")) return line;
  return [open.trim(), ...entries.map((entry) => `${inner}${entry},`), indent + close.trim()].join("\n");
}
