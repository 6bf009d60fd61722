import { type ConfigProblem, problem } from "../problems";

/** Items of a config list that repeat an earlier item's value for a field. */
export function* repeated<K extends string>(
  list: string,
  field: K,
  items: Record<K, string>[],
  fix: string,
): Iterable<ConfigProblem> {
  const values = items.map((item) => item[field]);
  for (const [index, value] of values.entries()) {
    const first = values.indexOf(value);
    if (first === index) continue;
    yield problem(
      `${list}[${index}].${field}`,
      value,
      `must be unique, but ${list}[${first}] has the same ${field}`,
      fix,
    );
  }
}
