import { z } from "zod";
import type { LastOperation } from "../../components/state/outputs";
import { excessIn, LIMITS } from "../../config";
import { UserError } from "../shared";

/** Every kind of operation, with the title of its page. */
export const TITLES: Record<LastOperation["operation"], string> = {
  create: "The cluster was created",
  none: "The cluster was checked",
  add: "TLS was added",
  remove: "TLS was removed",
  reissue: "Certificates were reissued",
  rotate: "Certificates were rotated",
  scale: "The number of members was changed",
  template: "The member template was changed",
  expand: "The volumes were expanded",
  defragment: "The databases were defragmented",
  replace: "A member was replaced",
  restore: "A snapshot was restored",
};

const restart = z.object({ member: z.string(), pass: z.string(), durationMs: z.number(), wasLeader: z.boolean() });

const time = z.iso.datetime();

const operation: z.ZodType<LastOperation> = z.object({
  operation: z.enum(Object.keys(TITLES) as LastOperation["operation"][]),
  steps: z.array(z.string()),
  durationMs: z.number(),
  completedAt: time,
  restarts: z.array(restart),
  __timeline: z
    .object({
      steps: z.array(
        z.object({
          step: z.string(),
          startedAt: time,
          durationMs: z.number(),
          pass: z.string().optional(),
          restart: restart.optional(),
          result: z.string().optional(),
        }),
      ),
      leaders: z.array(z.object({ member: z.string(), since: time })),
    })
    .optional(),
});

const members = z.object({ members: z.array(z.object({ name: z.string() })) });

/** The operation of one cluster in the outputs of a stack. */
export interface Found {
  /** The path of the output, such as `orders.lastOperation`; empty if the input is the operation itself. */
  path: string;
  operation: LastOperation;
  /** The names from the sibling `members` output, including members that did not restart. */
  members: string[];
}

/**
 * Finds the operation in a stack's outputs, where a program may export it under any name.
 *
 * @param path The output to use. Required if the outputs contain the operations of several clusters.
 */
export function findOperation(text: string, path?: string): Found {
  const outputs = parse(text);
  const excess = excessIn(outputs, LIMITS.jsonDepth);
  if (excess)
    throw new UserError(`the output ${excess.keys[0]} ${excess.rule}. Pass only the output with the operation`);
  const found = search(outputs, []);
  const chosen = path === undefined ? found : found.filter((each) => each.path === path);
  if (chosen.length === 1) return chosen[0]!;
  const paths = found.map((each) => each.path).join(", ");
  if (path !== undefined && found.length > 0) {
    throw new UserError(`--operation: the output ${path} has no operation. Use one of: ${paths}`);
  }
  if (found.length > 0) throw new UserError(`there are several operations: choose one with --operation: ${paths}`);
  throw new UserError(
    "the input has no operation of an etcd cluster. Export it from the program, and run `pulumi up`: export const lastOperation = cluster.lastOperation",
  );
}

function parse(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    const what = text.trim() === "" ? "empty" : "not JSON";
    throw new UserError(`the input is ${what}. It must be the output of \`pulumi stack output --json\``);
  }
}

function search(value: unknown, path: string[], parent?: unknown): Found[] {
  if (typeof value !== "object" || value === null) return [];
  const parsed = operation.safeParse(value);
  if (!parsed.success) return Object.entries(value).flatMap(([key, each]) => search(each, [...path, key], value));
  const beside = members.safeParse(parent);
  const names = beside.success ? beside.data.members.map(({ name }) => name) : [];
  return [{ path: path.join("."), operation: parsed.data, members: names }];
}
