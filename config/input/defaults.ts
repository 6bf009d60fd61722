import * as z from "zod";
import { wholeNumber } from "../fields";

/** The key that selects a set of defaults. `chosen` describes what `defaults: 2` does on this platform. */
export function defaultsKey(chosen: string): z.ZodType<number | undefined> {
  const edition = wholeNumber({
    test: (v) => v === 1 || v === 2,
    rule: "must be 1 or 2",
    fix: "Write 2 for the recommended defaults. A higher number needs a newer package",
  });
  // The usual advice for a value of the wrong type is to omit the key, which would select `defaults: 1`.
  return z
    .preprocess((value) => (/^\d$/.test(String(value)) ? value : 0), edition)
    .optional()
    .meta({
      description: `Selects a set of defaults that later releases never change. Keys that you set take precedence. We recommend \`2\`. ${chosen} Setting it on a running cluster triggers a rolling restart. Default: 1.`,
      type: ["integer", "string"],
      minimum: 1,
      maximum: 2,
    });
}
