import "./world/quick";
import { Scenario, tlsSpec } from "./world";
import { CA_A } from "./world/client-story";

const DAY_MS = 86_400_000;
const specWith = (entry = {}) =>
  tlsSpec(1, { tls: { ...CA_A, clients: [{ name: "app", duration: "2160h", ...entry }] } });

async function begin(isSeen: boolean) {
  const scenario = await Scenario.settled(specWith());
  const { world, state } = scenario;
  if (isSeen) world.clients.deploy("app", "Deployment", "db-client-app-cert");
  world.timeline.advance(30_000);
  const start = world.now();
  const job = async (spec = specWith()) => {
    const { preview } = await scenario.once(spec);
    const { trustHoldsUntil, outages } = state.dynamic.outputs("membership");
    return { ...preview, outages: outages?.lines, day: Math.round((Date.parse(trustHoldsUntil) - start) / DAY_MS) };
  };
  return { world, state, job };
}

test("the date stays that of the certificate which the pods have loaded, until they restart", async () => {
  const { world, job } = await begin(true);
  world.passTime(80);
  const late = await job();
  expect(late.day).toBe(90);
  expect(late.outages).toEqual([expect.stringMatching(/deployment\/app has loaded expires .* rollout restart/)]);
  const application = world.clients.find("Deployment", "app");
  application.change({ ...application.template, metadata: { annotations: { restarted: "now" } } });
  world.timeline.advance(120_000);
  const after = await job();
  expect(after.day).toBeGreaterThan(110);
  expect(after.warnings).toEqual([]);
  expect((await job()).changed).toEqual([]);
});

test("an expired one still fails the job, and `reloads` ends the alert", async () => {
  const { world, job } = await begin(true);
  world.passTime(95);
  expect((await job()).outages.join()).toContain("may have expired");
  expect((await job(specWith({ reloads: true }))).day).toBeGreaterThan(110);
});

test("an application elsewhere counts with the present certificate, and gets a note on the previous one", async () => {
  const { world, job } = await begin(false);
  const first = await job();
  expect(first.day).toBe(90);
  expect(first.notes.join()).not.toContain("previous one");
  world.passTime(70);
  const { day, notes } = await job();
  expect(day).toBeGreaterThan(110);
  expect(notes.join()).toContain("If it still uses the previous one");
});

test("one whose files the program copies needs no such note", async () => {
  const { world, state, job } = await begin(false);
  state.copiedFiles = "client-app";
  world.passTime(80);
  const { notes, outages } = await job();
  expect(notes.join()).not.toMatch(/previous one|no update restarts/);
  expect(outages).toBeUndefined();
});

test("an early rotation does not bring the date forward", async () => {
  const { job } = await begin(true);
  const spec = specWith();
  expect((await job({ ...spec, tls: { ...spec.tls, rotate: "1" } })).day).toBe(90);
});

test("a renewal by deleting the Secret does not postpone the date of pods that keep running", async () => {
  const { world, state, job } = await begin(true);
  const loadedEnds = world.now() + 90 * DAY_MS;
  world.passTime(50);
  world.certManager.loseSecret("db-client-app-cert");
  world.timeline.advance(120_000);
  await job(specWith({ labels: { team: "orders" } }));
  const [, date] = /deployment\/app: \D*([\d:T-]+Z)/.exec(state.dynamic.outputs("membership").trust.join("\n"));
  expect(Date.parse(date)).toBeLessThanOrEqual(loadedEnds);
});
