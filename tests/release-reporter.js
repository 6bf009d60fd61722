const { relative } = require("node:path");

/** Records each file of a release as soon as it ends, so that an interrupted run can resume. */
module.exports = class ReleaseReporter {
  async onTestResult({ path }, result) {
    if (!process.env.PULUMI_ETCD_RELEASE) return;
    const { perfStats, numPassingTests, numFailingTests, numPendingTests, testExecError, testResults } = result;
    const first = testResults.find(({ status }) => status !== "passed");
    const { record } = await import("../tools/testing/results.ts");
    record({
      ...JSON.parse(process.env.PULUMI_ETCD_RELEASE),
      file: relative(process.cwd(), path),
      seconds: Math.round(perfStats.runtime / 1000),
      passed: numPassingTests,
      failed: numFailingTests + numPendingTests + (testExecError ? 1 : 0),
      error: first ? `${first.fullName}: ${first.failureMessages[0] ?? "skipped"}` : testExecError?.message,
    });
  }
};
