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

jest.mock("../../../../rollout/adapters/hosts/scripts", () =>
  mockScripts("../../../../rollout/adapters/hosts/scripts"),
);
jest.mock("../../../../rollout/adapters/hosts/data-scripts", () =>
  mockScripts("../../../../rollout/adapters/hosts/data-scripts"),
);

/** The access to a simulated host is the connection itself. */
jest.mock("../../../../rollout/adapters/hosts/ssh", () => ({
  isSimulated: true,
  Ssh: function Ssh(access: unknown) {
    return access;
  },
}));

jest.mock("../../../../rollout/adapters/etcd", () => ({
  ...jest.requireActual<object>("../../../../rollout/adapters/etcd"),
  tryGet: async ({ status }: { status: number }) => ({ status }),
}));
