/** @type {import("jest").Config} */
module.exports = {
  ...require("../../jest-common"),
  rootDir: "../../..",
  testMatch: ["<rootDir>/tests/hosts/faults/*.test.ts"],
  testPathIgnorePatterns: ["/node_modules/"],
  reporters: ["default", "<rootDir>/tests/release-reporter.js"],
  verbose: true,
};
