import "./world/hosts/commands";
import "./world/quick";
import { CodedError } from "../../config";
import { AFTER_PLAN, BEFORE_PLAN } from "../../engine/update/checks/moments";
import { everywhere, onHosts, onKubernetes } from "../../engine/update/checks/row";
import { CHECKS } from "../../engine/update/checks/table";
import { CommandDriver, HostsDriver, PulumiDriver, SUPPLIED } from "./world/drivers";

/* One row of the table takes effect through every driver, with no other change. */

jest.setTimeout(120_000);

const QUOTA = { settings: { quota: "1Gi" } };
const TLS = { tls: SUPPLIED };
const ORIGINAL = [...CHECKS];
const withRows = (...rows) => CHECKS.splice(0, CHECKS.length, ...ORIGINAL, ...rows);
afterEach(() => withRows());

const refusing =
  (text, ms = 0) =>
  async ({ cluster }) => {
    if (ms) await cluster.ports.clock.sleep(ms);
    throw new CodedError("ETCD_RESTART_BLOCKED", text);
  };

describe.each([
  ["Pulumi", PulumiDriver],
  ["the command", CommandDriver],
  ["hosts", HostsDriver],
])("through %s", (name, Driver) => {
  const restartsOf = (driver) => driver.scenario.invariants.evictions.length;

  test("a refusal comes before any restart, and the first in the table is shown", async () => {
    const driver = await new Driver().begin();
    driver.supply({});
    const before = restartsOf(driver);
    for (const moments of [BEFORE_PLAN, AFTER_PLAN])
      for (const config of [QUOTA, TLS]) {
        withRows(everywhere(refusing("slow", 500), ...moments), everywhere(refusing("quick"), ...moments));
        const { errors } = await driver.job(config);
        expect([errors.join(), restartsOf(driver)]).toEqual([expect.stringContaining("slow"), before]);
      }
  });

  test("a row runs on its platform only, and before each stop", async () => {
    const driver = await new Driver().begin();
    const [own, other] = name === "hosts" ? [onHosts, onKubernetes] : [onKubernetes, onHosts];
    const before = restartsOf(driver);
    const asked = [];
    const waitsOnce = async ({ pod }) => {
      const isFirst = !asked.some(([member]) => member === pod.name);
      asked.push([pod.name, restartsOf(driver) - before]);
      return isFirst ? "not yet" : undefined;
    };
    withRows(
      other(refusing("other platform"), ...AFTER_PLAN),
      own(async () => ({ warnings: ["from the plan"] }), ...AFTER_PLAN),
      own(waitsOnce, "before a stop"),
    );
    const { exit, warnings } = await driver.job(QUOTA);
    expect([exit, warnings]).toEqual([0, expect.arrayContaining(["from the plan"])]);
    for (const restarts of [0, 1, 2]) expect(asked.filter(([, count]) => count === restarts).length).toBeGreaterThan(1);
  });

  test("an outage fails a job that has nothing to do", async () => {
    const driver = await new Driver().begin();
    await driver.job({});
    withRows(everywhere(async () => [{ level: "outage", text: "the roof leaks" }], "status", "end"));
    expect(await driver.job({})).toMatchObject({ exit: "ETCD_OUTAGE_NEAR", errors: ["the roof leaks"] });
  });
});

test.each([
  ["the command", CommandDriver],
  ["hosts", HostsDriver],
])("%s runs the checks that come before any write", async (_, Driver) => {
  const driver = await new Driver().begin();
  withRows(everywhere(refusing("too early"), "before any write"));
  expect((await driver.job(QUOTA)).errors.join()).toContain("too early");
});
