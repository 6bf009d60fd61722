import * as fc from "fast-check";

test("property tests draw the same examples every time", () => {
  expect(fc.sample(fc.integer(), 20)).toEqual(fc.sample(fc.integer(), 20));
});
