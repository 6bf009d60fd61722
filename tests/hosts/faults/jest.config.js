const { tmpdir } = require("node:os");
const { join } = require("node:path");

// The report's rows: test files share no memory.
process.env.PULUMI_ETCD_HOST_FAULTS_ROWS ??= join(tmpdir(), `pulumi-etcd-host-faults-${process.pid}.jsonl`);

/** @type {import("jest").Config} */
module.exports = {
  ...require("../../jest-common"),
  rootDir: "../../..",
  testMatch: ["<rootDir>/tests/hosts/faults/*.test.ts"],
  testPathIgnorePatterns: ["/node_modules/"],
  globalTeardown: "<rootDir>/tests/hosts/faults/harness/report.ts",
  testSequencer: "<rootDir>/tests/hosts/faults/harness/longest-first.js",
  reporters: ["default", "<rootDir>/tests/release-reporter.js"],
  verbose: true,
};
