import "./world/quick";
import { previewRollout } from "../../engine/update";
import { killEverywhere, plainSpec } from "./world";
import { CA_B } from "./world/client-story";
import { Stack } from "./world/data";
import { QUICK_STRIDE } from "./world/killed";
import { APP, JOB, JWT, PasswordStory, USERS, WEB } from "./world/password-story";
import { OWNER, preview } from "./world/program";
import { ANY_NAME } from "./world/specs";

const RESTART = { rollout: { restart: "once" } };
const WITH_JWT = { auth: { jwt: JWT } };
const NEW_USER = { auth: { users: [...USERS, { name: "other" }] } };
const ROTATION = { tls: { rotate: "1" } };
const ALL = "users app, job";

const aboutTokens = ({ warnings, notes = warnings }) =>
  notes.filter((line) => line.includes("clients.md#passwords-and-tokens"));
const previewOf = (story, spec) => story.faults.run((ports) => preview(ports, spec, story.state));

/** Returns a function that lists the pods of app that are older than some member's process, or than a change of the users. */
function watchTokens(story, survivesRestarts = false) {
  const { world } = story;
  let changedAt = 0;
  const change = world.accounts.change.bind(world.accounts);
  world.accounts.change = (step) => {
    changedAt = world.now();
    change(step);
  };
  return () => {
    const starts = survivesRestarts ? [] : world.raft.members.map(({ process }) => process.servingFrom);
    const last = Math.max(changedAt, ...starts);
    return story
      .application("app")
      .pods.filter(({ process }) => !(process?.startedAt > last))
      .map(({ name }) => name);
  };
}

/** Updates, and checks that it does what the preview says. */
async function update(story, change) {
  const before = story.application("app").restarts;
  const result = await story.once(story.spec(change));
  const restarts = story.application("app").restarts - before;
  // In a move, the controller may create a claim of the old class first, which is deleted again.
  const isRepeat = (step, index) => step.includes("delete the volume") && result.recorded.indexOf(step) < index;
  expect(result.recorded.filter((step, index) => !isRepeat(step, index))).toEqual(result.planned);
  expect(result.preview.notes.filter((line) => line.endsWith("restart the application deployment/app"))).toHaveLength(
    restarts,
  );
  await story.checkQuiet(story.spec(change), 1);
  story.verify();
  return { ...result, restarts };
}

test.each([
  { name: "a restart", change: RESTART, cause: "restarting members" },
  { name: "a new CA", change: { tls: CA_B }, cause: "restarting members", restarts: 2 },
  { name: "a replacement", change: { rollout: { replace: "db-1" } }, cause: "replacing a member" },
  { name: "a move", change: { storage: { class: "fast" } }, cause: "replacing a member" },
  { name: "more members", change: { replicas: 5 }, cause: "removing members" },
  { name: "fewer members", base: { replicas: 5 }, change: { replicas: 3 }, cause: "removing members" },
  // Once for the password, so that it works during the rolling restart, and once for its token.
  { name: "a new password", password: "app", cause: "restarting members", restarts: 2 },
  { name: "a new password and a restart", password: "app", change: RESTART, cause: "restarting members", restarts: 2 },
  {
    name: "a new password and a rotation",
    password: "app",
    change: ROTATION,
    cause: "restarting members",
    restarts: 2,
  },
  { name: "the password of another user", password: "job", cause: "restarting members" },
  { name: "a deleted user", change: { auth: { users: [APP, WEB] } }, cause: "restarting members", who: "user app" },
  { name: "JWT: a new password", base: WITH_JWT, password: "app" },
  { name: "a switch to JWT", change: WITH_JWT, cause: "the JWT signing method or its key" },
  { name: "a switch from JWT", base: WITH_JWT, change: { auth: { jwt: undefined } }, cause: "or its key" },
  { name: "JWT: another key", base: WITH_JWT, change: { auth: { jwt: { ...JWT, key: "b" } } }, cause: "or its key" },
  { name: "JWT: a new user", base: WITH_JWT, change: NEW_USER },
  { name: "JWT: a new user and a rotation", base: WITH_JWT, change: { ...NEW_USER, ...ROTATION }, restarts: 2 },
  { name: "JWT: the password of another user", base: WITH_JWT, password: "job" },
  { name: "JWT: a deleted user", base: WITH_JWT, change: { auth: { users: [APP, WEB] } }, who: "user app" },
  {
    name: "JWT: a grant in the first half",
    base: WITH_JWT,
    change: { auth: { users: [APP, JOB, { ...WEB, permissions: [{ key: "a" }] }] } },
  },
])("$name: one line of the plan, and the workload restarts afterwards", async (row) => {
  const { base, change, password, cause = "any user or role", who = ALL, restarts = 1 } = row;
  const story = await PasswordStory.begin(base);
  const stalePods = watchTokens(story, base === WITH_JWT && !change);
  story.world.surroundings.set("StorageClass/fast", { kind: "StorageClass", metadata: { name: "fast" } });
  if (password) story.putPassword(password, "second");
  const result = await update(story, change);
  expect(aboutTokens(result.preview)).toEqual([
    expect.stringContaining(`${cause} invalidates the tokens of the ${who}.`),
  ]);
  expect([...result.preview.warnings, ...result.warnings].join()).not.toContain("tokens");
  expect(result.preview.notes.join("\n")).not.toMatch(/no client (loses|is known)/);
  expect([result.restarts, stalePods()]).toEqual([restarts, []]);
  expect(story.application("web").restarts).toBe(change?.tls ? 1 : 0);
});

test.each([
  { name: "a rotation", change: ROTATION, restarts: 1 },
  { name: "a new user", change: NEW_USER },
  { name: "a defragmentation", change: { maintenance: { defragment: "1" } } },
  {
    name: "a restart with certificates and root alone",
    base: { auth: { users: [{ name: "app" }, WEB] } },
    change: RESTART,
  },
  { name: "a restart without authentication", base: { auth: { enabled: false } }, change: RESTART },
  {
    name: "JWT: turning authentication on",
    base: { auth: { enabled: false, jwt: JWT } },
    change: { auth: { enabled: true } },
  },
  { name: "JWT: turning it off", base: WITH_JWT, change: { auth: { ...NEW_USER.auth, enabled: false } } },
  { name: "JWT: a restart", base: WITH_JWT, change: RESTART },
  { name: "JWT: more members", base: WITH_JWT, change: { replicas: 5 } },
  { name: "JWT: another lifetime", base: WITH_JWT, change: { auth: { jwt: { ...JWT, ttl: "1h" } } } },
])("$name: no word of tokens", async ({ base, change, restarts = 0 }) => {
  const result = await update(await PasswordStory.begin(base), change);
  expect([aboutTokens(result.preview), aboutTokens(result), result.restarts]).toEqual([[], [], restarts]);
});

test("a new cluster gets no word of tokens", async () => {
  const story = new PasswordStory(WITH_JWT);
  const result = await story.once(story.spec());
  expect([result.preview, result].flatMap(aboutTokens)).toEqual([]);
});

test.each([
  [{}, RESTART],
  [{ jwt: JWT }, { auth: { users: [APP, JOB] } }],
])("a policy learns of unseen clients, and of no workload (%j)", async (base, change) => {
  const story = new PasswordStory();
  const auth = { secretName: "etcd-root", enabled: true, users: [APP], ...base };
  await story.once(plainSpec(3, { auth }));
  const shown = await previewOf(story, plainSpec(3, { ...change, auth: { ...auth, ...change.auth } }));
  expect(shown.cost.cutsOff).toEqual({ workloads: [], unseenClients: true });
  expect(shown.notes).toContain("  clients with a password must sign in again: app");
});

test("a user whose Secret does not exist yet hides no lost token from the plan", async () => {
  const story = await PasswordStory.begin(WITH_JWT);
  const spec = story.spec({ auth: { users: [...USERS, { name: "late", secretName: "etcd-late" }] } });
  const { lockouts } = await story.faults.run((ports) => previewRollout(ports, { spec, owner: OWNER }, story.spec()));
  expect(lockouts.map(({ kind }) => kind)).toEqual(["tokens"]);
});

test.each([undefined, JWT])("a restore warns only if old tokens make requests hang (jwt: %j)", async (jwt) => {
  const stack = await Stack.running({ tls: true, replicas: 1 });
  for (const [name, secret] of new PasswordStory().world.secrets) stack.world.secrets.set(name, secret);
  await stack.succeed({ auth: { secretName: "etcd-root", enabled: true, users: USERS, jwt } });
  const restore = stack.snapshot();
  const run = await stack.succeed({ restore });
  const hanging = expect.stringContaining(`${ALL}. Requests with an old token then time out`);
  expect(aboutTokens({ warnings: run.warnings })).toEqual(jwt ? [] : [hanging]);
});

test("an issuer that hides its CA does not make the plan say that no client loses access", async () => {
  const story = await PasswordStory.begin();
  story.world.certManager.addIssuer("Issuer", "vault", { type: "vault" });
  const tls = { issuerRef: { name: "vault", kind: "Issuer" }, ...ANY_NAME };
  await story.once(story.spec({ tls }));
  const { notes } = await previewOf(story, story.spec({ ...RESTART, tls: { ...tls, rotate: "1" } }));
  expect(notes).toContain("  more clients lose access if the issuer now signs with another CA");
});

test.each([
  ["2030-01-01T00:00:00Z", 0],
  ["2030-01-03T00:00:00Z", 1],
])("JWT: a restart counts if the key in the Secret is newer than the members (%s)", async (time, count) => {
  const story = await PasswordStory.begin(WITH_JWT);
  story.world.secrets.get("jwt").metadata.managedFields = [{ time, fieldsV1: { "f:data": { "f:a": {} } } }];
  const dated = (each) => ({ ...each, metadata: { creationTimestamp: "2030-01-02T00:00:00Z", ...each.metadata } });
  const get = (kube, call) => (call === "list" ? async (...args) => (await kube.list(...args)).map(dated) : kube[call]);
  const shown = await story.faults.run((ports) =>
    preview({ ...ports, kube: new Proxy(ports.kube, { get }) }, story.spec(RESTART), story.state),
  );
  expect(aboutTokens(shown)).toHaveLength(count);
});

test("a workload is not restarted with the password of a user that the update deletes", async () => {
  const clients = [{ name: "app", commonName: "", restart: ["deployment/app"] }, { name: "web" }];
  const story = await PasswordStory.begin({ ...WITH_JWT, tls: { clients } });
  expect((await update(story, { auth: { users: [JOB, WEB] } })).restarts).toBe(0);
});

test("root is named if an application reads its Secret, and so is a user that the config does not know", async () => {
  const story = await PasswordStory.begin();
  story.mount("web", "etcd-root");
  story.world.accounts.change({ kind: "add-user", user: "legacy", password: "old" });
  const result = await update(story, RESTART);
  expect(aboutTokens(result.preview)[0]).toContain("users app, job, legacy (if it has a password), root.");
  expect(result.recorded.at(-1)).toBe("restart the application deployment/web");
});

test("a workload whose certificate names no user restarts, wherever it has its password from", async () => {
  const clients = [{ name: "app" }, { name: "web", commonName: "", restart: ["deployment/web"] }];
  const { recorded } = await update(await PasswordStory.begin({ tls: { clients } }), RESTART);
  expect(recorded.filter((step) => step.includes("application"))).toEqual(["restart the application deployment/web"]);
});

test("a workload that cannot roll stops no update", async () => {
  const story = await PasswordStory.begin();
  story.application("app").settings = { paused: true };
  const result = await update(story, RESTART);
  expect([aboutTokens(result.preview).length, result.restarts]).toEqual([1, 0]);
});

test("a workload that does not come back fails one update, and not the next, which may bring its fix", async () => {
  const story = await PasswordStory.begin();
  const [before, stalePods] = [story.application("app").restarts, watchTokens(story)];
  story.application("app").isBroken = true;
  story.leavesWork = true;
  await expect(story.once(story.spec(RESTART))).rejects.toThrow(/deployment\/app to be available with a new token/);
  expect((await story.once(story.spec(RESTART))).warnings.join()).toContain("so the update continues");
  // Its old pods are left, so the restart stays due.
  expect((await previewOf(story, story.spec(RESTART))).planned).toEqual(["restart the application deployment/app"]);
  story.application("app").mend();
  await story.once(story.spec(RESTART));
  expect([story.application("app").restarts - before, stalePods()]).toEqual([1, []]);
  expect((await previewOf(story, story.spec(RESTART))).changed).toEqual([]);
});

test.each([
  { name: "a restart", change: RESTART },
  { name: "a new CA", change: { tls: CA_B }, stride: QUICK_STRIDE },
  { name: "a new password", password: "app" },
  { name: "a new user under JWT", base: WITH_JWT, change: NEW_USER },
  { name: "a reverted new user under JWT", base: WITH_JWT, change: NEW_USER, reverts: true },
  { name: "a reverted new CA", change: { tls: CA_B }, reverts: true, stride: QUICK_STRIDE },
])(
  "$name, killed at every step: the workload has a valid token in the end",
  async (row) => {
    const changes = await killEverywhere(async (kill) => {
      const story = await PasswordStory.begin({ replicas: 1, ...row.base });
      const stalePods = watchTokens(story);
      if (row.password) story.putPassword(row.password, "second");
      story.disturb([kill]);
      const spec = await story.until(story.spec(row.change), row.reverts && { to: story.spec(), wavering: false });
      expect({ kill, stale: stalePods() }).toEqual({ kill, stale: [] });
      await story.checkQuiet(spec, 1);
      story.verify();
      return story;
    }, row.stride);
    expect(changes).toBeGreaterThan(3);
  },
  300_000,
);
