import * as z from "zod";
import { type Check, scalar, section, wholeNumber } from "../fields";
import { quantityValue } from "../formats";
import { fromJson } from "../from-json";
import { NOT_EMPTY } from "./certificate";

const NOT_NEGATIVE: Check<number> = {
  test: (v) => v >= 0,
  rule: "must be 0 or more",
  fix: "Write a number of revisions such as `1000`; 0 keeps no history",
};

/** A database always has some free pages, so a lower percentage would defragment on every update. */
const SHARE: Check<number> = {
  test: (v) => v >= 10 && v <= 99,
  rule: "must be from 10 to 99",
  fix: "Write the percentage as a whole number, such as `50`",
};

const FILE_SIZE: Check<string> = {
  test: (v) => (quantityValue(v) ?? 0) >= 1024 ** 2,
  rule: "must be a Kubernetes quantity of at least 1Mi",
  fix: "Write a size such as `100Mi` or `1Gi`",
};

const withoutPercentSign = (value: unknown): unknown => (typeof value === "string" ? value.replace(/ ?%$/, "") : value);

const defragmentAbove = section({
  freePercent: z
    .preprocess(withoutPercentSign, wholeNumber(SHARE))
    .describe("Percentage of the database that must be free space, from 10 to 99, such as `50`. Required."),
  minSize: scalar(FILE_SIZE)
    .default("100Mi")
    .describe("Smaller databases are left alone. This is the file size, including free space. Default: 100Mi."),
});

/** The key's name suggests that it takes a number. */
function refuseBareShare(value: unknown, context: z.RefinementCtx): unknown {
  const found = fromJson(value);
  // `pulumi config rm` of both keys leaves an empty map.
  if (typeof found === "object") return Object.keys(found ?? {}).length > 0 ? value : undefined;
  const fix = "Write the percentage under the freePercent key, such as `{ freePercent: 50, minSize: 100Mi }`";
  context.addIssue({ code: "custom", message: "must be a map", params: { fix } });
  return value;
}

export const maintenance = section({
  defragment: scalar(NOT_EMPTY)
    .optional()
    .describe(
      "An arbitrary token, such as a date. Each new value compacts the history and then defragments the members, one at a time and the leader last, which returns free space to their volumes. An active NOSPACE alarm is disarmed afterwards. Removing the token does nothing.",
    ),
  defragmentAbove: z
    .preprocess(refuseBareShare, defragmentAbove.optional())
    .optional()
    .describe(
      "Every update defragments the members whose databases have more free space than `freePercent`, one at a time. It does not compact, is postponed to a later update while a member is down, and skips members without disk space for a second copy of the database.",
    ),
  keepRevisions: wholeNumber(NOT_NEGATIVE)
    .optional()
    .describe(
      "Number of revisions that `defragment` keeps as history, for clients that resume a watch. Default: 1000, or 0 while the NOSPACE alarm is active.",
    ),
});
