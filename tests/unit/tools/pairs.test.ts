import { FEATURES, ROWS, type Row, selectRows, valuesOf } from "../../../tools/pairs";

const lists: (readonly string[])[] = Object.values(FEATURES);
const PAIRS = lists.flatMap((list, index) => {
  const later = lists.slice(index + 1).flat();
  return list.flatMap((one) => later.map((other) => [one, other]));
});

const uncovered = (rows: Row[]): string[][] =>
  PAIRS.filter((pair) => !rows.some((row) => pair.every((value) => valuesOf(row).includes(value))));

test("the table has every pair of values of two features", () => {
  expect(PAIRS).toHaveLength(113);
  expect(uncovered(ROWS)).toEqual([]);
});

test.each(ROWS)("row $number and each of its operations are needed", (row) => {
  const others = ROWS.filter((other) => other !== row);
  expect(uncovered(others)).toContainEqual([row.source, row.auth]);
  for (const left of row.operations) {
    const shorter = { ...row, operations: row.operations.filter((operation) => operation !== left) };
    expect(uncovered([...others, shorter])).toContainEqual([row.source, left]);
  }
});

test("a single member is only restored before it is scaled to three", () => {
  for (const { operations } of ROWS.filter(({ replicas }) => replicas === 1))
    expect(operations.slice(0, 2)).toEqual(["restore", "scale"]);
});

test("rows are selected by number and by value", () => {
  expect(selectRows("")).toEqual(ROWS);
  expect(selectRows("12, tls.issuer").map(({ number }) => number)).toEqual([1, 2, 3, 12]);
  expect(() => selectRows("1,13")).toThrow(
    'ROWS has "13", which selects no row. Use numbers from 1 to 12, or tls.issuer',
  );
});
