const { transform, transformIgnorePatterns } = require("../jest-common");

// `make test` runs the files without "-full" in their names: one case of each kind. `make test-full` runs all
// operations, `make test-faults` all faults. A file that is named on the command line always runs.
const isNamed = process.argv.some((word) => word.endsWith(".test.ts"));
const skipped = [
  ...(isNamed || process.env.PULUMI_ETCD_E2E_FULL ? [] : ["tests/e2e/[^/]*-full\\.test\\.ts$", "tests/e2e/pairs/"]),
  ...(isNamed || process.env.PULUMI_ETCD_E2E_FAULTS ? [] : ["tests/e2e/faults/[^/]*-full\\.test\\.ts$"]),
  // These need a cluster of their own: one that enforces NetworkPolicies, has three zones or Vault, or has its volumes on disk.
  ...(isNamed ? [] : ["tests/e2e/(network|zones|vault|large)/"]),
  // These need an image that only `make test-applications` builds.
  ...(isNamed ? [] : ["tests/e2e/applications/"]),
];

// Writes fixtures into the repository, so it runs only on demand.
const recording = process.env.PULUMI_ETCD_E2E_STATES ? ["<rootDir>/tests/e2e/states/*.test.ts"] : [];

/** @type {import("jest").Config} */
module.exports = {
  rootDir: "../..",
  testMatch: ["", "faults/", "network/", "zones/", "vault/", "large/", "pairs/", "applications/"]
    .map((folder) => `<rootDir>/tests/e2e/${folder}*.test.ts`)
    .concat(recording),
  testPathIgnorePatterns: ["/node_modules/", ...skipped],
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
  verbose: true,
};
