const { tmpdir } = require("node:os");
const { join } = require("node:path");

// `make test-systemd` runs the files without "-full" in their names: one fault of each kind. `make test-host-faults` runs
// all of them. A file that is named on the command line always runs.
const isNamed = process.argv.some((word) => word.endsWith(".test.ts"));
const skipped = isNamed || process.env.PULUMI_ETCD_HOST_FAULTS_REPORT ? [] : ["-full\\.test\\.ts$"];

// The report's rows: test files share no memory.
process.env.PULUMI_ETCD_HOST_FAULTS_ROWS ??= join(tmpdir(), `pulumi-etcd-host-faults-${process.pid}.jsonl`);

/** @type {import("jest").Config} */
module.exports = {
  ...require("../jest-common"),
  rootDir: "../..",
  testMatch: ["<rootDir>/tests/host-faults/*.test.ts"],
  testPathIgnorePatterns: ["/node_modules/", ...skipped],
  globalTeardown: "<rootDir>/tests/host-faults/harness/report.ts",
  testSequencer: "<rootDir>/tests/host-faults/harness/longest-first.js",
  verbose: true,
};
