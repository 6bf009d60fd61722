/** Recursively drops keys whose value is undefined. Objects that match `isOpaque` are left untouched. */
export function withoutUndefined<T>(value: T, isOpaque: (value: unknown) => boolean = () => false): T {
  if (Array.isArray(value)) return value.map((item) => withoutUndefined(item, isOpaque)) as T;
  if (isOpaque(value) || Object.prototype.toString.call(value) !== "[object Object]") return value;
  const current = Object.entries(value as object).filter(([, inner]) => inner !== undefined);
  return Object.fromEntries(current.map(([key, inner]) => [key, withoutUndefined(inner, isOpaque)])) as T;
}
