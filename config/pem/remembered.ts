const KEPT = 1000;

/** Parsing a certificate takes milliseconds, and the checks of an update read the same few again and again. */
export function remembered<A, T>(keyOf: (given: A) => string, read: (given: A) => T): (given: A) => T {
  const known = new Map<string, T>();
  return (given) => {
    const key = keyOf(given);
    if (known.size >= KEPT) known.clear();
    if (!known.has(key)) known.set(key, read(given));
    return known.get(key)!;
  };
}
