import type { Circus } from "@jest/types";
import { TestEnvironment } from "jest-environment-node";
import { recordFailure } from "./verdicts";

/** Tells the reports, and whoever watches the run, which tests failed. */
export default class VerdictEnvironment extends TestEnvironment {
  handleTestEvent(event: Circus.Event): void {
    if (event.name !== "test_done" || event.test.errors.length === 0) return;
    const blocks: string[] = [];
    for (let block = event.test.parent; block.parent; block = block.parent) blocks.unshift(block.name);
    recordFailure({ block: blocks.join(" "), test: event.test.name });
    // Jest prints failures only when their file ends, which can be half an hour later.
    const message = String([event.test.errors[0]].flat()[0]);
    if (!message.includes("not tried, because"))
      process.stderr.write(`FAILED: ${[...blocks, event.test.name].join(" > ")}\n${message}\n`);
  }
}
