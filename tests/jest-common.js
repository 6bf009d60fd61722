/** @type {import("jest").Config} */
module.exports = {
  testMatch: ["<rootDir>/tests/**/*.test.ts"],
  testEnvironment: "<rootDir>/tests/quick-globals.js",
  setupFiles: ["<rootDir>/tests/same-examples.js"],
  modulePathIgnorePatterns: ["<rootDir>/dist/"],
  // Examples import the package by its name.
  moduleNameMapper: { "^pulumi-etcd$": "<rootDir>/components", "^pulumi-etcd/cdk8s$": "<rootDir>/construct" },
  transform: {
    "^.+\\.ts$": [
      "@swc/jest",
      { jsc: { target: "es2022", parser: { syntax: "typescript" } }, module: { type: "commonjs" } },
    ],
  },
  snapshotFormat: { escapeString: false, printBasicPrototype: false },
};
