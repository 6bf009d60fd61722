import { goBoolean, goDuration, goInteger, MAX_INT64 } from "../go-values";
import type { RuleAndFix } from "../problems";
import { quoted, suggestion } from "../suggestion";
import { isNewerMinor, type Minor } from "../versions";
import { meantDuration, meantNumber } from "./spellings";

/** Why a release of etcd does not start with a value; undefined if it does. */
export type FlagType = (value: string, minor: Minor) => RuleAndFix | undefined;

export function mustBe(what: string, fix: string): RuleAndFix {
  return { rule: `must be ${what}, or etcd does not start`, fix };
}

export const BOOLEAN: FlagType = (value) => {
  if (goBoolean(value) !== undefined) return undefined;
  const isOn = /^(y|yes|on|true|enabled?|)$/i.test(value.trim());
  const isOff = /^(n|no|off|false|disabled?)$/i.test(value.trim());
  return mustBe("true or false", isOn || isOff ? `Write \`${isOn}\`` : "Write `true` or `false`");
};

export const DURATION: FlagType = (value) => {
  if (goDuration(value) !== undefined) return undefined;
  const meant = meantDuration(value);
  const what = "a Go duration, which has one of the units ns, us, ms, s, m and h";
  if (meant === undefined) return mustBe(what, "Write a duration such as `5s` or `1h30m`");
  return mustBe(what, `Write \`${meant}\`${/\d$/.test(value) ? " if you mean seconds" : ""}`);
};

export const POSITIVE_DURATION: FlagType = (value, minor) =>
  DURATION(value, minor) ??
  (goDuration(value)! > 0n ? undefined : mustBe("more than 0", "Write a duration such as `1m`, or remove it"));

/** Converts a value with a unit to the unit that the flag expects. */
const COUNTS = {
  bytes: meantNumber,
  megabytes: (text: string) => (meantNumber(text.replace(/(?<=[kmgt])i?b?$/i, "i")) ?? Number.NaN) / 1024 ** 2,
  milliseconds: (text: string) => nanoseconds(text) / 1e6,
  seconds: (text: string) => nanoseconds(text) / 1e9,
};

function nanoseconds(text: string): number {
  return /[a-z]$/i.test(text) ? Number(goDuration(meantDuration(text) ?? text)) : Number.NaN;
}

const RANGES = {
  int64: [-MAX_INT64 - 1n, MAX_INT64],
  uint64: [0n, 2n ** 64n - 1n],
  uint32: [0n, 2n ** 32n - 1n],
} as const;

/** `least`: the smallest value that etcd starts with, if the type allows smaller ones. */
export function integer(type: keyof typeof RANGES, unit?: keyof typeof COUNTS, least?: bigint): FlagType {
  const [min, max] = [least ?? RANGES[type][0], RANGES[type][1]];
  const number = `a whole number${unit ? ` of ${unit}` : ""}`;
  const fits = (amount: bigint): boolean => amount >= min && amount <= max;
  return (value) => {
    const amount = goInteger(value);
    if (amount !== undefined && !fits(amount))
      return mustBe(`${number} of ${amount < min ? `at least ${min}` : `at most ${max}`}`, "Correct it, or remove it");
    if (amount !== undefined && (type === "int64" || /^\d/.test(value))) return undefined;
    const meant = (unit ? COUNTS[unit] : meantNumber)(value) ?? Number.NaN;
    const isUsable = Number.isSafeInteger(meant) && fits(BigInt(meant));
    return mustBe(
      `${number}, using only digits`,
      isUsable ? `Write \`${meant}\`` : "Write a plain number, or remove it",
    );
  };
}

/** `alsoValid`: values that etcd accepts but messages never suggest. */
export function oneOf(choices: string[], alsoValid = /(?!)/): FlagType {
  return (value, minor) =>
    choices.includes(value) || alsoValid.test(value)
      ? undefined
      : {
          rule: `is not a valid value in etcd ${minor}, and etcd exits on it`,
          fix: suggestion(value, choices, choices.length > 1 ? undefined : `Write ${quoted(choices)}, or remove it`),
        };
}

/** For a flag whose valid values changed after etcd 3.5. */
export function after35(before: FlagType, after: FlagType): FlagType {
  return (value, minor) => (isNewerMinor(minor, "3.5") ? after : before)(value, minor);
}

/** A comma-separated list. */
export function listOf(type: FlagType): FlagType {
  return (value, minor) =>
    value
      .split(",")
      .map((each) => type(each, minor))
      .find(Boolean);
}
