/**
 * To be imported first by tests that live through thousands of schedules: what is pure and slow is computed once.
 */

jest.mock("../../../manifests", () =>
  require("./memoized").memoized(jest.requireActual("../../../manifests"), ["render", "trust", "normalize"]),
);
jest.mock("../../../config", () => require("./memoized").memoized(jest.requireActual("../../../config"), ["classify"]));
jest.mock("../../../rollout/x509/certificate", () => {
  const pure = [
    "anchorsOf",
    "certificatesOf",
    "chainsTo",
    "issued",
    "isSignedBy",
    "matchesKey",
    "readProfile",
    "subjectAltNames",
  ];
  return require("./memoized").memoized(jest.requireActual("../../../rollout/x509/certificate"), pure);
});
jest.mock("../../../rollout/sources/given-files", () => {
  const actual = jest.requireActual("../../../rollout/sources/given-files");
  const { givenFiles } = require("./memoized").memoized(actual, ["givenFiles"]);
  // It reads only the data, which a new version of the Secret often has in common with the last.
  return { ...actual, givenFiles: (secret) => givenFiles({ data: { ...secret?.data } }) };
});
