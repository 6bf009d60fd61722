const { runInContext } = require("node:vm");
const { TestEnvironment } = require("jest-environment-node");

/** Built-ins that no test replaces. Their methods can still be mocked. */
const BUILT_INS = "Array BigInt Boolean Error JSON Map Math Number Object Promise Reflect RegExp Set String Symbol";

/**
 * In Jest's sandbox every use of a global calls into Node, and V8 cannot optimize it. Constants of the same names hide the
 * globals. Jest's `sandboxInjectedGlobals` breaks modules that declare such a name themselves.
 */
module.exports = class QuickGlobals extends TestEnvironment {
  constructor(...args) {
    super(...args);
    runInContext(`const { ${BUILT_INS.replaceAll(" ", ", ")} } = globalThis;`, this.getVmContext());
  }
};
