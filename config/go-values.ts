/**
 * Parses strings as Go's standard library and runtime do. Each function returns undefined where Go returns an error.
 */

export const MAX_INT64 = 2n ** 63n - 1n;

/** A prefix decides the base, a leading 0 means octal, and underscores may separate digits. */
const INTEGER = /^([-+]?)(0x(?:_?[\da-f])+|0b(?:_?[01])+|0o(?:_?[0-7])+|0(?:_?[0-7])*|[1-9](?:_?\d)*)$/i;

/** The value of an integer flag, of any size. */
export function goInteger(text: string): bigint | undefined {
  const [, sign, digits] = INTEGER.exec(text) ?? [];
  if (digits === undefined) return undefined;
  const amount = BigInt(digits.replaceAll("_", "").replace(/^0(?=\d)/, "0o"));
  return sign === "-" ? -amount : amount;
}

export function goBoolean(text: string): boolean | undefined {
  if (/^(1|t|T|true|True|TRUE)$/.test(text)) return true;
  return /^(0|f|F|false|False|FALSE)$/.test(text) ? false : undefined;
}

export const SECOND = 10n ** 9n;
/** Go accepts both the micro sign and the Greek letter. */
const NANOSECONDS: Record<string, bigint> = {
  ns: 1n,
  us: 1000n,
  "\u00b5s": 1000n,
  "\u03bcs": 1000n,
  ms: 10n ** 6n,
  s: SECOND,
  m: 60n * SECOND,
  h: 3600n * SECOND,
};

/** A duration in nanoseconds. Unlike the durations of the config's own keys, it may be `0`, `.5s` or negative. */
export function goDuration(text: string): bigint | undefined {
  const value = unboundedDuration(text);
  return value !== undefined && BigInt.asIntN(64, value) === value ? value : undefined;
}

/** Like `goDuration`, without Go's limit of 292 years. */
export function unboundedDuration(text: string): bigint | undefined {
  const body = text.replace(/^[-+]/, "");
  if (body === "0") return 0n;
  const parts = [...body.matchAll(/(?=\.?\d)(\d*)(?:\.(\d*))?(ns|[u\u00b5\u03bcm]?s|m|h)/gy)];
  if (body === "" || parts.map(([part]) => part).join("") !== body) return undefined;
  const amount = parts.reduce(
    (sum, [, whole, fraction = "", unit]) =>
      sum + (BigInt(whole + fraction) * NANOSECONDS[unit!]!) / 10n ** BigInt(fraction.length),
    0n,
  );
  return text.startsWith("-") ? -amount : amount;
}

/** A number of bytes as in GOMEMLIMIT. */
export function goByteCount(text: string): bigint | undefined {
  const [, digits, prefix] = /^([-+]?\d+)(?:([KMGT])iB|B)?$/.exec(text) ?? [];
  if (digits === undefined) return undefined;
  const amount = BigInt(digits) * 1024n ** BigInt(prefix ? "KMGT".indexOf(prefix) + 1 : 0);
  return amount >= 0n && amount <= MAX_INT64 ? amount : undefined;
}
