/*
 * Pulumi gives the program the old outputs of a resource that `--target` or `--exclude` skips, but has no API that says
 * which resources these are. So this module reads the CLI's command line.
 */

/** A flag with its value, if that is in the same argument. Short flags without a value may precede `-t` and `-x`. */
const FLAG = /^(?:--(target|exclude)(-[\w-]+)?(?:=|$)|-[yfdjerQ]*([tx])=?)(.*)$/s;

interface Selection {
  targets: string[];
  excludes: string[];
  excludesDependents: boolean;
}

/**
 * Whether a command skips all of `urns`. Assumes that it has skipped a resource which depends on everything that they
 * depend on. False if in doubt.
 *
 * @param first The resource on which all others depend.
 */
export function leavesOut(args: string[], urns: string[], first?: string, env = process.env): boolean {
  const selection = selectionOf(args);
  // Flags may also come from environment variables, and `ps` splits an argument at its spaces.
  const isIncomplete =
    Object.keys(env).some((name) => /^PULUMI_OPTION_(TARGET|EXCLUDE)/.test(name)) ||
    (process.platform !== "linux" && urns.some((urn) => /\s/.test(urn)));
  if (!selection || isIncomplete) return false;
  const { targets, excludes, excludesDependents } = selection;
  if (targets.length > 0) return !urns.some(matcherOf(targets));
  const isExcluded = matcherOf(excludes);
  if (excludes.length > 0 && urns.every(isExcluded)) return true;
  // If none of them is named, the excluded resource is their parent, or one that they all depend on.
  return excludesDependents && first !== undefined && (isExcluded(first) || !urns.some(isExcluded));
}

/** Undefined if an unknown flag may select further resources. */
function selectionOf(args: string[]): Selection | undefined {
  const found: Selection = { targets: [], excludes: [], excludesDependents: false };
  for (const [index, arg] of args.entries()) {
    const [flag, long, suffix, short, inline] = FLAG.exec(arg) ?? [];
    if (!flag) continue;
    const isTarget = long === "target" || short === "t";
    if (suffix === "-dependents") found.excludesDependents ||= !isTarget && ["", "true"].includes(inline!);
    else if (suffix && suffix !== "-replace") return undefined;
    else found[isTarget ? "targets" : "excludes"].push(inline || (args[index + 1] ?? ""));
  }
  return found;
}

/** As in Pulumi, `**` matches any text, and `*` any text without a colon. */
function matcherOf(patterns: string[]): (urn: string) => boolean {
  const wildcards: Record<string, string> = { "**": ".*", "*": "[^:]*" };
  const sourceOf = (pattern: string): string => pattern.replace(/\*\*|\W/g, (part) => wildcards[part] ?? `\\${part}`);
  const expressions = patterns.map((pattern) => new RegExp(`^${sourceOf(pattern)}$`));
  return (urn) => expressions.some((expression) => expression.test(urn));
}
