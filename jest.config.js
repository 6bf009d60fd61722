const { availableParallelism } = require("node:os");
const common = require("./tests/jest-common");

/**
 * Patterns for paths below tests/. A file belongs to the first project that matches it. `npm test` runs `unit`, and
 * tools/test.ts gives the others what they need. tests/e2e and tests/hosts/faults have configs of their own.
 */
const PROJECTS = {
  systemd: ["hosts/systemd/"],
  apiserver: ["hosts/apiserver/"],
  adoption: ["hosts/adoption/"],
  "hosts-full": ["hosts/ssh/.*-full\\.test"],
  hosts: ["hosts/"],
  monitoring: ["integration/monitoring/"],
  // Some of these measure time, so they run one by one.
  adapters: ["integration/adapters/"],
  install: ["integration/install/"],
  fetch: ["integration/fetch/"],
  programs: ["integration/"],
  // The part of the simulation in `make test`. With `unit`, it should end within the waits of the end-to-end file beside it.
  sample: ["simulation/(faults|regressions|checks-can-fail|leases|users|restore|data-checks-can-fail)\\.test"],
  // Minutes of searching, which `.ci/run` leaves to `make test-quick` and to a release.
  searches: ["simulation/(precautions|client-promises|limits|put-back-hosts|revocation-drivers|removed-access)\\.test"],
  simulation: ["simulation/"],
  slow: [
    "unit/components/(engine-log|new-keys|recorded-states|resource-options|outputs/)",
    "unit/(examples|releases)/",
    "unit/config/unknown-values",
    "unit/docs/effects\\.test",
    "unit/package/second-copies",
    "unit/engine/checks/replacement",
    "unit/engine/members/links",
    "unit/engine/operations/(replace/new-volume|restore/restore-phases|snapshot/take)",
    "unit/engine/requests/(annotations|ledger)",
    "unit/engine/update/(clock|cost|disk-space|failed-reads|hiccups|lockout|out-of-time|round-trips)",
  ],
  unit: [""],
};

// Jest does not escape <rootDir> in a pattern, and a clone may be in "pulumi-etcd (1)".
const tests = `${__dirname.replace(/[$()*+.?[\]^{|}]/g, "\\$&")}/tests/`;
const patterns = Object.values(PROJECTS);

/** @type {import("jest").Config} */
module.exports = {
  // Jest would leave one of two cores idle.
  maxWorkers: Math.min(availableParallelism(), 8),
  projects: Object.keys(PROJECTS).map((displayName, index) => {
    const others = ["e2e/", "hosts/faults/", ...patterns.slice(0, index).flat(), `(?!${patterns[index].join("|")})`];
    return { ...common, displayName, testPathIgnorePatterns: others.map((path) => tests + path) };
  }),
};
