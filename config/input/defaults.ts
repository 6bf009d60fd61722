import * as z from "zod";
import { wholeNumber } from "../fields";

/** The key that selects a set of defaults. `chosen`: sentences that say what the second set does on this platform. */
export function defaultsKey(chosen: string): z.ZodType<number | undefined> {
  const edition = wholeNumber({
    test: (v) => v === 1 || v === 2,
    rule: "must be 1 or 2",
    fix: "Write 2 for the recommended defaults. A higher number needs a newer package",
  });
  // The usual advice for a value of another type is to leave the key out, which would select the first set.
  return z
    .preprocess((value) => (/^\d$/.test(String(value)) ? value : 0), edition)
    .optional()
    .meta({
      description: `Selects a set of defaults, which no later release changes. Keys that you set always win. We recommend \`2\`. ${chosen} On a running cluster, setting it is an ordinary update with a rolling restart. Default: 1.`,
      type: ["integer", "string"],
      minimum: 1,
      maximum: 2,
    });
}
