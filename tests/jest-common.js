const swc = [
  "@swc/jest",
  { jsc: { target: "es2022", parser: { syntax: "typescript" } }, module: { type: "commonjs" } },
];

// Before Node 24.9, Jest can require ES modules only if they are compiled to CommonJS.
const isOldNode = process.versions.node.localeCompare("24.9", "en", { numeric: true }) < 0;
const ES_MODULES = "@kubernetes/client-node|openid-client|oauth4webapi|jose|socks-proxy-agent|agent-base";

/** @type {import("jest").Config} */
module.exports = {
  testMatch: ["<rootDir>/tests/**/*.test.ts"],
  testEnvironment: "<rootDir>/tests/quick-globals.js",
  setupFiles: ["<rootDir>/tests/same-examples.js"],
  modulePathIgnorePatterns: ["<rootDir>/dist/"],
  // Examples import the package by its name.
  moduleNameMapper: { "^pulumi-etcd$": "<rootDir>/components", "^pulumi-etcd/cdk8s$": "<rootDir>/construct" },
  transform: { "\\.ts$": swc, ...(isOldNode && { "/node_modules/.*\\.js$": swc }) },
  transformIgnorePatterns: [`/node_modules/(?!${ES_MODULES})`],
  snapshotFormat: { escapeString: false, printBasicPrototype: false },
};
