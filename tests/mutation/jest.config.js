const common = require("../jest-common");

module.exports = {
  ...common,
  rootDir: "../..",
  testEnvironment: "node",
  setupFiles: ["<rootDir>/tests/mutation/compiled.js"],
  testMatch: ["<rootDir>/tests/unit/engine/{safety/*,restarts/plan,restarts/decide}.test.ts"],
};
