/** The code that decides whether a member may stop or lose its data. `make mutate` changes it, and expects a test to fail. */
module.exports = {
  mutate: [
    "engine/members/stop/*.ts",
    "engine/data/deletion/*.ts",
    "engine/data/{content,ownership,written}.ts",
    "engine/members/{health,health-check}.ts",
    "engine/restarts/{all-steps,decide,next-step,plan,stages,turns}.ts",
  ],
  testRunner: "jest",
  jest: { configFile: "tests/mutation/jest.config.js" },
  reporters: ["clear-text", "progress-append-only"],
  clearTextReporter: { reportTests: false, logTests: false },
  ignorePatterns: ["/docs", "/tools", "/tests/e2e", "/tests/unit/components"],
  // Jest checks no types, and Stryker would need TypeScript beside it to read this file.
  disableTypeChecks: false,
  tsconfigFile: "none",
  concurrency: require("node:os").availableParallelism(),
  timeoutMS: 20_000,
  // The rest are changes without an effect, such as `{}` for `{ done: undefined }`.
  thresholds: { break: 98.5 },
};
