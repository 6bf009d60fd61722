const { availableParallelism } = require("node:os");
const common = require("./tests/jest-common");

/**
 * Patterns for paths below tests/. A file belongs to the first project that matches it. `npm test` runs `unit`, and
 * tools/test.ts gives the others what they need. tests/e2e and tests/host-faults have configs of their own.
 */
const PROJECTS = {
  // Machines whose process 1 is systemd, and a kube-apiserver on them.
  systemd: ["systemd/"],
  apiserver: ["apiserver/"],
  // A real Prometheus.
  monitoring: ["monitoring/"],
  // SSH servers, and members as processes.
  "hosts-full": ["rollout/adapters/hosts/.*-full\\.test"],
  hosts: ["rollout/adapters/hosts/"],
  // Real etcd and sockets. Some measure time, so they run one by one.
  adapters: ["rollout/adapters/"],
  // Installs the package with several package managers.
  install: ["install/"],
  // Downloads the sources of all tools.
  fetch: ["tools/empty-machine"],
  // Linux, the end-to-end harness, or programs such as OpenSSL, etcd, rclone and systemd-analyze.
  programs: [
    "bench/",
    "components/outage",
    "config/pem/",
    "e2e-unit/",
    "examples/application",
    "manifests/(backup|hosts|rclone)\\.test",
    "rollout/x509/temporary-ca",
    "tools/(test-run|release-results)",
  ],
  // The rest needs only Node.
  simulation: ["simulation/"],
  slow: [
    "components/(engine-log|outputs/every-key)",
    "package/second-copies",
    "rollout/checks/replacement",
    "rollout/members/links",
    "rollout/operations/restore/restore-phases",
    "rollout/requests/(annotations|ledger)",
    "rollout/update/(clock|failed-reads|hiccups|out-of-time)",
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
    const others = ["e2e/", "host-faults/", ...patterns.slice(0, index).flat(), `(?!${patterns[index].join("|")})`];
    return { ...common, displayName, testPathIgnorePatterns: others.map((path) => tests + path) };
  }),
};
