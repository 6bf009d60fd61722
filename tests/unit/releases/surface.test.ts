import { readFileSync } from "node:fs";
import { join } from "node:path";
import { removed, surfaceOf } from "./surface";

test("no export, argument, output, key or flag of 0.7.0 is gone", () => {
  const released = JSON.parse(readFileSync(join(__dirname, "0.7.0/surface.json"), "utf8"));
  expect(removed(released, surfaceOf(join(__dirname, "../../..")))).toEqual([]);
});
