const Sequencer = require("@jest/test-sequencer").default;

/** Updates that are killed again and again take longest. */
module.exports = class LongestFirst extends Sequencer {
  sort(tests) {
    const isLong = ({ path }) => (/\/(interrupted|reverts)/.test(path) ? 1 : 0);
    return [...tests].sort((a, b) => isLong(b) - isLong(a));
  }
};
