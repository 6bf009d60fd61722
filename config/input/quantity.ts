import type { Check } from "../fields";
import { quantityValue } from "../formats";

export const QUANTITY: Check<string> = {
  test: (v) => quantityValue(v) !== undefined,
  rule: "must be a Kubernetes quantity",
  fix: "Write a number with a unit, such as `500m`, `2` or `8Gi`",
};

export const POSITIVE: Check<string> = {
  test: (v) => quantityValue(v)! > 0,
  rule: "must be greater than 0",
  fix: "Write a size such as `8Gi`",
};

/** At least `minimum`. Catches a size without its unit: `8` is 8 bytes. */
export function atLeast(minimum: string): Check<string> {
  return {
    test: (v) => quantityValue(v)! >= quantityValue(minimum)!,
    rule: `must be at least ${minimum}`,
    fix: "Write a size with its unit, such as `4Gi` or `2Mi`",
  };
}
