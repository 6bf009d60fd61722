import { describeChange, describeCreation, describeFault, OVER_TLS, onScenario, Scenario } from "../../e2e/harness";
import { describeOperation } from "../../e2e/harness/cases/change";
import { assertKnown } from "../../e2e/harness/known-options";
import { updateUnderLoad } from "../../e2e/harness/operations/recorded-update";
import { Project } from "../../e2e/harness/program/project";
import { PulumiStack } from "../../e2e/harness/program/pulumi";
import { FaultyHosts } from "../../hosts/faults/harness/hosts";
import { describeHostFaults } from "../../hosts/faults/harness/suite";

// Without this, an entry point that failed to refuse would go on to a real cluster.
jest.mock("../../e2e/harness/cluster/environment", () => ({ repository: "", workFolder: "" }));
const unused = undefined;
const stack = new PulumiStack(unused, "stack", "", "");

test("known options pass, and the error for another one lists them", () => {
  const known = { says: true, retry: { pauseMs: true } };
  expect(() => assertKnown("a change", { says: ["text"], retry: { pauseMs: 1 } }, known)).not.toThrow();
  expect(() => assertKnown("a change", { retry: undefined }, known)).not.toThrow();
  expect(() => assertKnown("a change", { sais: undefined }, known)).toThrow(
    'a change has no option "sais". Its options are says, retry',
  );
});

test.each<[string, (options: object) => unknown]>([
  ["describeChange", (options) => describeChange("", unused, unused, { ...OVER_TLS, ...options })],
  ["admits of a change", (admits) => describeChange("", unused, unused, { admits })],
  ["secretNames of a change", (secretNames) => describeChange("", unused, unused, { secretNames })],
  ["describeCreation", (options) => describeCreation("", unused, unused, "http", options)],
  ["describeOperation", (options) => describeOperation("", unused, unused, options, unused)],
  ["describeFault", (options) => describeFault("", unused, unused, options)],
  ["retry of a fault", (retry) => describeFault("", unused, unused, { retry })],
  ["onScenario", (options) => onScenario(options)],
  ["Scenario.open", (options) => Scenario.open(options)],
  ["updateUnderLoad", (options) => updateUnderLoad(unused, "", options)],
  ["Project.create", (options) => Project.create(options)],
  ["a preview", (options) => stack.preview(options)],
  ["an update", (options) => stack.up(options)],
  ["an update that must fail", (options) => stack.upRefused(options)],
  ["describeHostFaults", (options) => describeHostFaults([options])],
  ["the goal of a fault on hosts", (to) => describeHostFaults([{ to }])],
  ["an update of hosts", (options) => FaultyHosts.prototype.requestFor(options)],
])("%s refuses an unknown option", async (_, call) => {
  await expect(async () => call({ sais: [] })).rejects.toThrow('has no option "sais"');
});
