const QuickGlobals = require("./quick-globals");

/** Jest's default timeout. */
const LIMIT_MS = 5000;

/**
 * For tests that get only the processor time that others leave, and may wait minutes for it: the default timeout counts
 * the time that a test computes. Give Jest a long `--testTimeout` for a test that hangs.
 */
module.exports = class ProcessorLimit extends QuickGlobals {
  handleTestEvent({ name, test }) {
    if (name === "test_fn_start") this.before = process.threadCpuUsage();
    if (name !== "test_fn_success" || test.timeout !== undefined) return;
    const { user, system } = process.threadCpuUsage(this.before);
    const used = Math.round((user + system) / 1000);
    if (used > LIMIT_MS) test.errors.push(new Error(`the test computed for ${used} ms, more than ${LIMIT_MS} ms`));
  }
};
