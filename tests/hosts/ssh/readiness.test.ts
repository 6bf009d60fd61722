import { Readiness } from "../../../engine/adapters/hosts/readiness";

/** A member that knows a leader from `leaderAt` on, in virtual time. */
function member(leaderAt) {
  const world = { now: 0, leaderAt, runs: true };
  const get = async (path, timeoutMs) => {
    if (!world.runs) return undefined;
    if (path === "/metrics") return { status: 200, body: `etcd_server_has_leader ${+(world.now >= world.leaderAt)}\n` };
    world.now = Math.max(world.now, Math.min(world.leaderAt, world.now + timeoutMs));
    return world.now >= world.leaderAt ? { status: 200, body: "ok" } : undefined;
  };
  const readiness = new Readiness(() => world.now);
  return Object.assign(world, { isReady: () => readiness.isReady(get) });
}

test("an election does not make a member unready", async () => {
  expect(await member(2000).isReady()).toBe(true);
});

test("without a quorum only the first look waits, and the member is ready as soon as it has a leader", async () => {
  const world = member(Number.POSITIVE_INFINITY);
  for (let look = 0; look < 20; look++, world.now += 1000) expect(await world.isReady()).toBe(false);
  expect(world.now).toBe(5000 + 20 * 1000);
  world.leaderAt = world.now;
  expect(await world.isReady()).toBe(true);
  world.leaderAt = world.now + 2000;
  expect(await world.isReady()).toBe(true);
});

test("after a pause, or a refused connection, a look waits for an election again", async () => {
  const paused = member(62_000);
  expect(await paused.isReady()).toBe(false);
  paused.now = 60_000;
  expect(await paused.isReady()).toBe(true);

  const starting = Object.assign(member(2000), { runs: false });
  expect(await starting.isReady()).toBe(false);
  starting.runs = true;
  expect(await starting.isReady()).toBe(true);
});
