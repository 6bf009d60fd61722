import "./world/quick";
import { EngineKilled, killEverywhere, plainSpec, type Scenario, type World } from "./world";
import { CA_A, CA_B } from "./world/client-story";
import { CommandDriver, PulumiDriver } from "./world/drivers";
import { GITOPS_STRIDE, QUICK_STRIDE } from "./world/killed";
import { APP, JOB, PasswordStory, USERS, WEB } from "./world/password-story";
import type { EtcdProcess } from "./world/raft";

const ORDERS = { name: "orders", permissions: [{ prefix: "/orders/" }] };
const SHOP = { ...ORDERS, name: "shop" };
const DELETED =
  /auth\.users\[orders\]\.name = "orders": an update has deleted this user.*`etcdctl user add orders --no-password`/s;

const configOf = (users: object[], tls: object = {}): object => ({
  tls: { ...CA_A, clients: [{ name: "orders" }], ...tls },
  auth: { secretName: "etcd-root", enabled: true, users },
});

/** Somebody with the user's key or password, who watches on every member for as long as etcd lets them open a watch. */
class Copy {
  private watched: EtcdProcess[] = [];
  /** How many members had been evicted when it lost access. */
  lostAfter: number | undefined;

  constructor(
    private readonly scenario: Scenario,
    private readonly user: string,
    private readonly password = scenario.world.accounts.passwords[user],
  ) {
    const { world, invariants } = scenario;
    const change = world.accounts.change.bind(world.accounts);
    const before = invariants.evictions.length;
    world.accounts.change = (step) => {
      const had = this.isAdmitted;
      change(step);
      if (!had || this.isAdmitted) return;
      this.watched = processesOf(world);
      this.lostAfter = invariants.evictions.length - before;
    };
  }

  get isAdmitted(): boolean {
    const { known, passwords } = this.scenario.world.accounts;
    const reads = (role: string): boolean =>
      role === "root" || known.roles[role]!.some(({ access }) => access !== "write");
    return passwords[this.user] === this.password && (known.users[this.user] ?? []).some(reads);
  }

  /** The watches that it opened before it lost access, and that still get events. */
  get watches(): number {
    return processesOf(this.scenario.world).filter((process) => this.watched.includes(process)).length;
  }
}

function processesOf({ raft }: World): EtcdProcess[] {
  return raft.members.flatMap(({ process }) => process ?? []);
}

describe.each([
  { name: "Pulumi", Driver: PulumiDriver, stride: 1 },
  { name: "the command", Driver: CommandDriver, stride: Math.ceil(GITOPS_STRIDE / 10) },
])("$name", ({ Driver, stride }) => {
  async function begin() {
    const driver = await new Driver().begin();
    const data = { username: btoa("root"), password: btoa("first") };
    driver.world.secrets.set("etcd-root", { apiVersion: "v1", kind: "Secret", metadata: { name: "etcd-root" }, data });
    expect((await driver.job(configOf([ORDERS]))).errors).toEqual([]);
    return { driver, copy: new Copy(driver.scenario, "orders"), before: driver.scenario.invariants.evictions.length };
  }

  test.each([
    { change: "a removed user", config: configOf([]), restarts: 3 },
    { change: "a narrowed permission", config: configOf([{ ...ORDERS, permissions: [] }]), restarts: 3 },
    {
      change: "a renamed user",
      config: configOf([SHOP], { clients: [{ name: "orders", commonName: "shop" }] }),
      restarts: 3,
    },
    { change: "a removed user and a new CA", config: configOf([], { ...CA_B, clients: [] }), restarts: 6 },
  ])(
    "$change: access ends before the first restart, and so do the watches after the last",
    async ({ config, restarts }) => {
      const { driver, copy, before } = await begin();
      const { revision } = driver.world.workload.observed;
      const { plan, errors } = await driver.job(config);
      expect([errors, copy.isAdmitted, copy.lostAfter, copy.watches]).toEqual([[], false, 0, 0]);
      expect(plan.join("\n")).toMatch(
        new RegExp(`users: .*orders.*end the open watches.*costs: ${restarts} member`, "s"),
      );
      expect(driver.scenario.invariants.evictions.length - before).toBe(restarts);
      expect(driver.world.workload.observed.revision === revision).toBe(restarts === 3);
      expect((await driver.job(config, { isPreview: true })).hasChanges).toBe(false);
      driver.scenario.verify();
    },
  );

  test("an older config does not bring a deleted user back, but an administrator can", async () => {
    const { driver, copy } = await begin();
    await driver.job(configOf([]));
    const stale = await driver.job(configOf([ORDERS]));
    expect([stale.exit, stale.errors.join(), copy.isAdmitted]).toEqual([
      "ETCD_AUTH_FAILED",
      expect.stringMatching(DELETED),
      false,
    ]);
    driver.world.accounts.change({ kind: "add-user", user: "orders" });
    expect([(await driver.job(configOf([ORDERS]))).errors, copy.isAdmitted]).toEqual([[], true]);
    expect(driver.world.configMaps.get("db-ledger").data["ledger.json"]).not.toContain("orders");
  });

  test("killed at every step, then reverted and repeated: no watch is left", async () => {
    const changes = await killEverywhere(
      async (kill) => {
        const { driver, copy } = await begin();
        driver.scenario.disturb([kill]);
        const isKilled = (await driver.job(configOf([]))).exit !== 0;
        driver.scenario.disturb([]);
        driver.world.timeline.advance(60_000);
        const isOut = !copy.isAdmitted;
        const reverted = await driver.job(configOf([ORDERS]));
        expect([kill, reverted.exit, copy.isAdmitted]).toEqual([kill, isOut ? "ETCD_AUTH_FAILED" : 0, !isOut]);
        if (copy.watches > 0) expect(reverted.errors.join()).toContain("Its open watches last until an update");
        expect([kill, (await driver.job(configOf([]))).errors, copy.isAdmitted, copy.watches]).toEqual([
          kill,
          [],
          false,
          0,
        ]);
        driver.scenario.verify();
        return { failures: isKilled ? ["killed"] : [] };
      },
      stride * Math.ceil(QUICK_STRIDE / 4),
    );
    expect(changes).toBeGreaterThan(6);
  }, 300_000);
});

async function update(story: PasswordStory, change?: object): Promise<string[]> {
  const { planned, recorded } = await story.once(story.spec(change));
  expect(recorded).toEqual(planned);
  await story.checkQuiet(story.spec(change), 1);
  story.verify();
  return recorded;
}

test.each(["app", "job", "root"])("the old password of %s loses its watches", async (name) => {
  const story = await PasswordStory.begin({ auth: { users: [APP, { ...JOB, permissions: APP.permissions }, WEB] } });
  const copy = new Copy(story, name);
  story.putPassword(name, "second");
  expect((await update(story))[0]).toBe(`users: set the password of ${name}`);
  expect([copy.isAdmitted, copy.watches]).toEqual([false, 0]);
});

test.each([
  { name: "app", first: () => {} },
  {
    name: "root",
    first: async (story, change) => {
      story.world.etcdUser.password = "by hand";
      await expect(story.once(story.spec(change))).rejects.toThrow(/changed in etcd.*a new one into the Secret/s);
      story.putPassword("root", "by hand");
    },
  },
])("no update brings back a password of $name that was replaced in etcd alone", async ({ name, first }) => {
  const story = await PasswordStory.begin({ replicas: 1 });
  const { accounts } = story.world;
  accounts.change({ kind: "set-password", user: name, password: "by hand" });
  const change = { rollout: { restart: "once" } };
  await first(story, change);
  await update(story, change);
  expect(accounts.passwords[name]).toBe("by hand");
});

test("a user that is back is in no plan", async () => {
  const story = await PasswordStory.begin({ replicas: 1 });
  await update(story, { auth: { users: [APP, WEB] } });
  story.world.accounts.change({ kind: "add-user", user: "job", password: "first" });
  const { preview, warnings } = await story.once(story.spec());
  expect([...preview.notes, ...warnings].join("\n")).not.toContain("delete");
  expect(story.world.accounts.known.users.job).toEqual(["job"]);
});

test("a user with a password goes before the snapshot, also without TLS", async () => {
  const story = new PasswordStory();
  const specOf = (users: object[], more = {}) =>
    plainSpec(3, {
      backup: { schedule: "0 * * * *", before: true },
      auth: { secretName: "etcd-root", enabled: true, users },
      ...more,
    });
  await story.once(specOf([APP]));
  const copy = new Copy(story, "app");
  const { recorded } = await story.once(specOf([], { version: "3.7.6" }));
  expect([recorded[0], recorded[2], copy.watches]).toEqual([
    "users: delete the user app",
    expect.stringContaining("snapshot"),
    0,
  ]);
});

test("a renamed user goes right after its application has restarted, and one rolling restart follows", async () => {
  const story = await PasswordStory.begin({ auth: { users: [{ ...ORDERS, name: "web" }] } });
  const clients = [{ name: "app" }, { name: "web", commonName: "shop", restart: ["deployment/web"] }];
  const steps = await update(story, { tls: { clients }, auth: { users: [SHOP] } });
  expect(steps.slice(steps.indexOf("restart the application deployment/web") + 1)).toEqual([
    "users: delete the user web",
    "users: delete the role web",
    "pass 1/1: restart db-2",
    "pass 1/1: restart db-1",
    "pass 1/1: move leadership from db-0 to db-2",
    "pass 1/1: restart db-0",
  ]);
});

test("a user whose entry is gone does not wait for a workload that has yet to get the new entry's Secret", async () => {
  const story = await PasswordStory.begin({ replicas: 1 });
  const clients = [{ name: "app" }, { name: "shop", restart: ["deployment/web"] }];
  const { planned } = await story.once(story.spec({ tls: { clients }, auth: { users: [APP, JOB, SHOP] } }));
  expect(planned[0]).toBe("users: delete the user web");
});

test.each([
  ["writing", [{ prefix: "/app/", access: "read" }]],
  ["nothing", [{ prefix: "/" }]],
])("a user that loses %s has no watch to end", async (_, permissions) => {
  const story = await PasswordStory.begin();
  const before = story.invariants.evictions.length;
  await update(story, { auth: { users: [{ ...APP, permissions }, JOB, WEB] } });
  expect([story.world.accounts.known.roles.app!.length, story.invariants.evictions.length]).toEqual([1, before]);
});

test("the restart survives a revert that gives the permission back", async () => {
  const story = await PasswordStory.begin();
  const copy = new Copy(story, "app");
  story.disturb([{ kind: "kill-before", at: "evict db-1" }]);
  const narrowed = { auth: { users: [{ ...APP, permissions: [] }, JOB, WEB] } };
  await expect(story.once(story.spec(narrowed))).rejects.toBeInstanceOf(EngineKilled);
  story.world.timeline.advance(60_000);
  expect(copy.watches).toBe(2);
  const steps = await update(story, { auth: { users: USERS } });
  expect([steps.filter((step) => step.includes("restart db")).length, copy.watches]).toEqual([2, 0]);
});

test("in a CA rotation, each rolling restart says that it ends the watches of what was removed before it", async () => {
  const story = await PasswordStory.begin({ replicas: 1 });
  story.putPassword("app", "second");
  const { planned, recorded, preview } = await story.once(story.spec({ tls: CA_B, auth: { users: [APP, WEB] } }));
  expect(recorded).toEqual(planned);
  const titles = preview.notes.filter((line) => line.includes("Rolling restart"));
  expect(titles).toEqual([1, 2].map((number) => expect.stringMatching(`${number} of 2: .*end the open watches`)));
});
