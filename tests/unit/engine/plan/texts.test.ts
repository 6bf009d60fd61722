import { readFileSync } from "node:fs";
import { join } from "node:path";
import { displayText, effectOf, recordedText } from "../../../../engine/plan";
import { STEPS } from "./examples";

test("the examples have every kind of step", () => {
  const source = readFileSync(join(__dirname, "../../../../engine/plan/recorded.ts"), "utf8");
  const named = [...source.matchAll(/case "(.+)":/g)].map(([, name]) => name);
  expect(named.length).toBeGreaterThan(70);
  expect(named.filter((name) => !STEPS.some((step) => [step.kind, step.during].includes(name)))).toEqual([]);
});

// Programs of earlier releases read these. A new step adds a line, and no line ever changes.
test("the strings of outputs and Events, and the effects that make up the cost, are as released", () => {
  expect(STEPS.map((step) => `${recordedText(step)} [${effectOf(step)}]`).join("\n")).toMatchSnapshot();
});

test("people read some steps in other words", () => {
  const reworded = STEPS.filter((step) => displayText(step, 1) !== recordedText(step));
  expect([...new Set(reworded.map((step) => displayText(step, 1)))].join("\n")).toMatchSnapshot();
});
