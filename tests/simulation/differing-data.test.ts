import "./world/hosts/commands";
import "./world/quick";
import { CommandDriver, HostsDriver, PulumiDriver, SUPPLIED } from "./world/drivers";
import { damageData, damagedMembers } from "./world/hashes";

/* A member whose data differs, under each driver. Every way out is taken from the message. */

const CORRUPT = "ETCD_DATA_CORRUPT";

const idsOf = ({ world }) => world.raft.members.map(({ id }) => id);
const leaderOf = ({ world }) => world.raft.leader.name;
const followersOf = (driver) => ["db-0", "db-1", "db-2"].filter((name) => name !== leaderOf(driver));

/** The value of `rollout.replace` that follows these words in a failure. */
function advised({ errors }, words = "") {
  return new RegExp(`${words}[^.]*set \\S*rollout\\.replace: ([^\\s.]+)`).exec(errors.join("\n"))[1];
}

const replacing = (replace) => ({ rollout: { replace } });

/** The config for another number of members. Hosts can only leave. */
function sized(driver, replicas) {
  return driver.hosts ? { hosts: driver.hosts.slice(0, replicas) } : { replicas };
}

describe.each([
  ["Pulumi", PulumiDriver],
  ["the command", CommandDriver],
  ["hosts", HostsDriver],
])("%s", (_, Driver) => {
  let driver: PulumiDriver | CommandDriver | HostsDriver;
  beforeEach(async () => {
    driver = await new Driver().begin();
  });

  async function expectRepaired(config) {
    expect(await driver.job(config)).toMatchObject({ exit: 0, errors: [] });
    expect(damagedMembers(driver.world)).toEqual([]);
    expect(await driver.job(config)).toMatchObject({ exit: 0, errors: [] });
  }

  test.each(["follower", "leader"])("the scheduled job names the odd %s, and its advice works", async (role) => {
    const odd = role === "leader" ? leaderOf(driver) : followersOf(driver)[0];
    damageData(driver.world, odd);
    expect(await driver.job({}, { isPreview: true })).toMatchObject({ exit: 0, hasChanges: false });
    expect((await driver.job({})).exit).toBe(CORRUPT);
    const again = await driver.job({});
    expect(again).toMatchObject({ exit: CORRUPT, errors: [expect.stringContaining(`the data of ${odd} differs`)] });
    await expectRepaired(replacing(advised(again)));
  });

  test("a good member is not replaced, and the preview says so", async () => {
    const [ids, odd, good] = [idsOf(driver), leaderOf(driver), followersOf(driver)[0]];
    damageData(driver.world, odd);
    const refused = await driver.job(replacing(good), { isPreview: true });
    expect([refused.exit, advised(refused)]).toEqual([CORRUPT, odd]);
    expect((await driver.job(replacing(good))).exit).toBe(CORRUPT);
    expect(idsOf(driver)).toEqual(ids);
    await expectRepaired(replacing(odd));
  });

  test("the cluster does not shrink to the odd member", async () => {
    const ids = idsOf(driver);
    damageData(driver.world, "db-0");
    const refused = await driver.job(sized(driver, 1));
    expect([refused.exit, idsOf(driver)]).toEqual([CORRUPT, ids]);
    await expectRepaired(replacing(advised(refused)));
    await expectRepaired({ ...replacing("db-0"), ...sized(driver, 1) });
    expect(idsOf(driver)).toHaveLength(1);
  });

  test("the odd member may leave", async () => {
    damageData(driver.world, "db-2");
    await expectRepaired(sized(driver, 2));
  });

  test("if all differ, the user chooses the data, whoever leads", async () => {
    const [good, other] = followersOf(driver);
    const ids = idsOf(driver);
    damageData(driver.world, leaderOf(driver), 1);
    damageData(driver.world, other, 2);
    const refused = await driver.job(replacing(other));
    expect([refused.exit, idsOf(driver)]).toEqual([CORRUPT, ids]);
    const first = await driver.job(replacing(advised(refused, `keep the data of ${good}`)));
    expect([first.exit, damagedMembers(driver.world)]).toEqual([CORRUPT, [expect.any(String)]]);
    await expectRepaired(replacing(advised(first)));
  });

  test("of two members that differ, the user chooses one", async () => {
    await expectRepaired(sized(driver, 2));
    const odd = leaderOf(driver);
    damageData(driver.world, odd);
    const failed = await driver.job(sized(driver, 2));
    expect(failed.errors).toEqual([expect.stringContaining("no majority agrees: db-0 against db-1")]);
    const value = advised(failed, `keep the data of ${odd === "db-0" ? "db-1" : "db-0"}`);
    await expectRepaired({ ...sized(driver, 2), ...replacing(value) });
  });

  test.each(["db-0", "db-1", "db-2"])("TLS is added although %s differs, which then does not lead", async (odd) => {
    damageData(driver.world, odd);
    driver.supply({});
    const config = { tls: SUPPLIED };
    const transfers = jest.spyOn(driver.world.raft, "moveLeader");
    const failed = await driver.job(config);
    expect(failed.exit).toBe(CORRUPT);
    expect(driver.world.raft.members.map(({ process }) => process.stage.client)).toEqual(["tls", "tls", "tls"]);
    expect(transfers).toHaveBeenCalled();
    expect(transfers.mock.calls.map(([{ name }]) => name)).not.toContain(odd);
    await expectRepaired({ ...config, ...replacing(advised(failed)) });
  });
});
