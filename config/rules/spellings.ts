import { goDuration } from "../go-values";
import type { EtcdSpec } from "../types";

/** Guesses what the user meant by an invalid value. Used only to suggest the correct one. */

/**
 * Whether Kubernetes expands a reference such as `$(LIMIT)` in an argument or variable. On hosts, nothing is expanded.
 */
export function hasReference(value: string, { hosts }: Pick<EtcdSpec, "hosts">): boolean {
  return !hosts && /\$\([^)]+\)/.test(value);
}

/** The whole number in a text such as `8GB`, `1.5Gi`, `10k`, `1e6` or `10,000`. */
export function meantNumber(text: string): number | undefined {
  const plain = text.trim().replace(/,(?=\d{3})/g, "");
  const [, digits, prefix, binary] = /^\+?(\d+\.?\d*(?:e\+?\d+)?) ?(?:([kmgt])(i)?)?b?$/i.exec(plain) ?? [];
  const power = prefix ? "kmgt".indexOf(prefix.toLowerCase()) + 1 : 0;
  const amount = Number(digits) * (binary ? 1024 : 1000) ** power;
  const whole = prefix ? Math.round(amount) : amount;
  return Number.isSafeInteger(whole) ? whole : undefined;
}

const UNITS: [spelling: RegExp, unit: string, factor: number][] = [
  [/^(ms|millis.*|msecs?)$/, "ms", 1],
  [/^(s|secs?|seconds?)?$/, "s", 1],
  [/^(m|mins?|minutes?)$/, "m", 1],
  [/^(h|hrs?|hours?)$/, "h", 1],
  [/^(d|days?)$/, "h", 24],
  [/^(w|weeks?)$/, "h", 168],
];

/** The Go duration for a text such as `5`, `10 min` or `7d`. */
export function meantDuration(text: string): string | undefined {
  const [, digits, spelling = ""] = /^(\d+(?:\.\d+)?) ?([a-z]*)$/.exec(text.trim().toLowerCase()) ?? [];
  const [, unit, factor = 1] = UNITS.find(([pattern]) => pattern.test(spelling)) ?? [];
  const duration = `${Number(digits) * factor}${unit}`;
  return goDuration(duration) === undefined ? undefined : duration;
}
