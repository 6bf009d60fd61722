const swc = [
  "@swc/jest",
  { jsc: { target: "es2024", parser: { syntax: "typescript" } }, module: { type: "commonjs" } },
];

// Most test runs leave out Jest's support for ES modules, with which Node compiles all modules again for each file.
const ES_MODULES = "@exodus|@peculiar|asn1js|fast-check|pure-rand";

/** @type {import("jest").Config} */
module.exports = {
  testMatch: ["<rootDir>/tests/**/*.test.ts"],
  testEnvironment: "<rootDir>/tests/quick-globals.js",
  setupFiles: ["<rootDir>/tests/same-examples.js"],
  modulePathIgnorePatterns: ["<rootDir>/dist/"],
  // Examples import the package by its name.
  moduleNameMapper: { "^pulumi-etcd$": "<rootDir>/components", "^pulumi-etcd/cdk8s$": "<rootDir>/construct" },
  transform: { "\\.ts$": swc, [`/node_modules/(${ES_MODULES})/.*\\.js$`]: swc },
  transformIgnorePatterns: [`/node_modules/(?!(${ES_MODULES})/)`],
  snapshotFormat: { escapeString: false, printBasicPrototype: false },
};
