const { readFileSync } = require("node:fs");
const Sequencer = require("@jest/test-sequencer").default;

const count = ({ path }, pattern) => readFileSync(path, "utf8").match(pattern)?.length ?? 0;
const operations = (test) => count(test, /describe(Change|Creation|Fault)\(/g);
const steps = (test) => count(test, /\bstep\(/g);
const hasClients = (test) => count(test, /describe(Change|Fault)\(/g) > 0;

/**
 * Starts the files with the most operations first, so that no worker is idle while the last long file runs. Files with
 * writing clients wait for each other (load/turn.ts), so they alternate with those that have none.
 */
module.exports = class LongestFirst extends Sequencer {
  sort(tests) {
    const sorted = [...tests].sort((a, b) => operations(b) - operations(a) || steps(b) - steps(a));
    const lanes = [sorted.filter(hasClients), sorted.filter((test) => !hasClients(test))];
    return sorted.flatMap((_, index) => lanes.flatMap((lane) => lane[index] ?? []));
  }
};
