module.exports = { ...require("../jest-common"), rootDir: "../..", testMatch: ["<rootDir>/tests/bench/hashes.ts"] };
