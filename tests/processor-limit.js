const QuickGlobals = require("./quick-globals");

/** Jest's default timeout. */
const LIMIT_MS = 5000;

/** Where `jest.setTimeout` keeps its value. */
const FILE_TIMEOUT = Symbol.for("TEST_TIMEOUT_SYMBOL");

/** Before 22.19, Node measures only the whole process, which includes the threads of its garbage collector. */
const USAGE = process.threadCpuUsage ? "threadCpuUsage" : "cpuUsage";

/**
 * For tests that get only the CPU time that others leave, and may wait minutes for it: a timeout counts the time that
 * a test computes. Like Jest's own, it is a timer. Give Jest a long `--testTimeout` for a test or hook that hangs.
 */
module.exports = class ProcessorLimit extends QuickGlobals {
  constructor(config, context) {
    super(config, context);
    this.hangsAfterMs = config.globalConfig.testTimeout;
  }

  handleTestEvent({ name, test, hook }) {
    if (name === "test_done") clearInterval(this.timer);
    if (name === "hook_start") hook.timeout = Math.max(hook.timeout ?? 0, this.hangsAfterMs);
    if (name !== "test_fn_start") return;
    const limitMs = test.timeout ?? this.global[FILE_TIMEOUT] ?? LIMIT_MS;
    test.timeout = Math.max(limitMs, this.hangsAfterMs);
    const before = process[USAGE]();
    this.timer = setInterval(() => {
      const { user, system } = process[USAGE](before);
      if (user + system <= limitMs * 1000) return;
      test.errors.push(new Error(`the test computed for more than ${limitMs} ms`));
      clearInterval(this.timer);
    }, 100);
  }
};
