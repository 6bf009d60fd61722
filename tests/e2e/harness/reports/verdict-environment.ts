import type { Circus } from "@jest/types";
import { TestEnvironment } from "jest-environment-node";
import { recordFailure } from "./verdicts";

/** Tells the reports which tests failed. */
export default class VerdictEnvironment extends TestEnvironment {
  handleTestEvent(event: Circus.Event): void {
    if (event.name !== "test_done" || event.test.errors.length === 0) return;
    const blocks: string[] = [];
    for (let block = event.test.parent; block.parent; block = block.parent) blocks.unshift(block.name);
    recordFailure({ block: blocks.join(" "), test: event.test.name });
  }
}
