import * as z from "zod";
import { wholeNumber } from "../fields";

/**
 * The key `defaults`, which has no effect: the manual of earlier releases has `defaults: 2` in every config. `lines`: the
 * keys and values that give what the value 1 stood for on this platform.
 */
export function defaultsKey(lines: string[]): z.ZodType<number | undefined> {
  const edition = wholeNumber(
    { test: (v) => v === 1 || v === 2, rule: "can only be 2, which has no effect", fix: "Remove the key" },
    {
      test: (v) => v !== 1,
      rule: "is no longer supported, because there is one set of defaults",
      fix: `Remove the key. For each value that your cluster has and must keep, write its line: ${lines.map((line) => `\`${line}\``).join(", ")}. See docs/configuration.md#defaults`,
    },
  );
  return z
    .preprocess((value) => (/^\d$/.test(String(value)) ? value : 0), edition)
    .optional()
    .meta({
      description: "Has no effect, and can be removed.",
      deprecated: true,
      type: ["integer", "string"],
      minimum: 2,
      maximum: 2,
    });
}

/** The part of `lines` that both platforms have. */
export const COMMON_LINES: string[] = [
  "settings.autoCompaction.retention: 0",
  "tls.peer.membersOnly: false",
  "tls.clients[].privateKey.encoding: PKCS1",
];
