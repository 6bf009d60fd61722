/** Every option of `T`: `true`, or the options within it. */
export type Known<T> = { [Name in keyof Required<T>]: true | Known<NonNullable<T[Name]>> };

/** Throws if there is another option. Jest checks no types, so a misspelt one would silently drop its assertions. */
export function assertKnown<T extends object>(what: string, options: T, known: Known<T>): void {
  for (const [name, value] of Object.entries(options)) {
    if (!Object.hasOwn(known, name))
      throw new Error(`${what} has no option "${name}". Its options are ${Object.keys(known).join(", ")}`);
    const inner = known[name as keyof T];
    if (inner !== true && value) assertKnown<object>(`"${name}" of ${what}`, value, inner);
  }
}
