const { transform, transformIgnorePatterns } = require("../jest-common");

// tools/testing/suites.ts names the files, and starts the cluster that they need.
/** @type {import("jest").Config} */
module.exports = {
  rootDir: "../..",
  testMatch: ["<rootDir>/tests/e2e/**/*.test.ts"],
  // These write fixtures into the repository.
  testPathIgnorePatterns: process.env.PULUMI_ETCD_E2E_STATES ? [] : ["tests/e2e/states/"],
  modulePathIgnorePatterns: ["<rootDir>/dist/"],
  transform,
  transformIgnorePatterns,
  globalSetup: "<rootDir>/tests/e2e/harness/cluster/global-setup.ts",
  globalTeardown: "<rootDir>/tests/e2e/harness/cluster/global-teardown.ts",
  testEnvironment: "<rootDir>/tests/e2e/harness/reports/verdict-environment.ts",
  testSequencer: "<rootDir>/tests/e2e/harness/longest-first.js",
  // By default one file at a time, so that the measured times belong to one case.
  maxWorkers: 1,
  testTimeout: 60_000,
  reporters: ["default", "<rootDir>/tests/release-reporter.js"],
  verbose: true,
};
