/**
 * To be imported first by tests that live through thousands of schedules: what is pure and slow is computed once.
 */

jest.mock("../../../manifests", () =>
  require("./memoized").memoized(jest.requireActual("../../../manifests"), [
    "render",
    "trust",
    "normalize",
    "objectsOf",
    "supportingObjectsOf",
    "limitProblems",
  ]),
);
jest.mock("../../../config", () => require("./memoized").memoized(jest.requireActual("../../../config"), ["classify"]));
jest.mock("../../../config/cron", () =>
  require("./memoized").memoized(jest.requireActual("../../../config/cron"), ["longestPause"]),
);
jest.mock("../../../config/change/diff", () =>
  require("./memoized").memoized(jest.requireActual("../../../config/change/diff"), ["diffSpecs"]),
);
jest.mock("../../../config/versions", () =>
  require("./memoized").memoized(jest.requireActual("../../../config/versions"), [
    "minorOf",
    "minorsBetween",
    "isNewerMinor",
  ]),
);
jest.mock("../../../manifests/hosts/unit", () =>
  require("./memoized").memoized(jest.requireActual("../../../manifests/hosts/unit"), [
    "environmentOf",
    "annotationsIn",
  ]),
);
jest.mock("../../../engine/x509/certificate", () => {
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
  return require("./memoized").memoized(jest.requireActual("../../../engine/x509/certificate"), pure);
});
jest.mock("../../../engine/sources/given-files", () => {
  const actual = jest.requireActual("../../../engine/sources/given-files");
  const { givenFiles } = require("./memoized").memoized(actual, ["givenFiles"]);
  // It reads only the data, which a new version of the Secret often has in common with the last.
  return { ...actual, givenFiles: (secret) => givenFiles({ data: { ...secret?.data } }) };
});
