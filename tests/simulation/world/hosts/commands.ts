/**
 * To be imported first by tests of simulated hosts. There is no shell on them: instead of a script they get its name and
 * arguments, and answer with data.
 */

function mockScripts(path: string) {
  const actual = jest.requireActual<Record<string, unknown>>(path);
  const commands = Object.keys(actual)
    .filter((name) => name.endsWith("Script"))
    .map((name) => [name, (...args: unknown[]) => [name.replace(/Script$/, ""), ...args]]);
  return { ...actual, ...Object.fromEntries(commands), sectionsOf: (answer: unknown) => answer };
}

jest.mock("../../../../engine/adapters/hosts/scripts", () => mockScripts("../../../../engine/adapters/hosts/scripts"));
jest.mock("../../../../engine/adapters/hosts/activation-scripts", () =>
  mockScripts("../../../../engine/adapters/hosts/activation-scripts"),
);
jest.mock("../../../../engine/adapters/hosts/unit-check-scripts", () =>
  mockScripts("../../../../engine/adapters/hosts/unit-check-scripts"),
);
jest.mock("../../../../engine/adapters/hosts/revocation-scripts", () =>
  mockScripts("../../../../engine/adapters/hosts/revocation-scripts"),
);
jest.mock("../../../../engine/adapters/hosts/data-scripts", () =>
  mockScripts("../../../../engine/adapters/hosts/data-scripts"),
);
jest.mock("../../../../engine/adapters/hosts/dependent-scripts", () =>
  mockScripts("../../../../engine/adapters/hosts/dependent-scripts"),
);

/** The access to a simulated host is the connection itself. */
jest.mock("../../../../engine/adapters/hosts/ssh", () => ({
  isSimulated: true,
  Ssh: function Ssh(access: unknown) {
    return access;
  },
}));

jest.mock("../../../../engine/adapters/etcd", () => ({
  ...jest.requireActual<object>("../../../../engine/adapters/etcd"),
  tryGet: ({ status }) =>
    status().then(
      (code) => ({ status: code }),
      () => undefined,
    ),
}));
