import { decide } from "../../../../engine/restarts/decide";
import { BRIDGE, TLS } from "../../../../manifests";

const target = { to: TLS, hash: "new", peerUrl: (ordinal, scheme) => `${scheme}://db-${ordinal}` };
const [OLD, NEW] = [{}, { templateHash: "new" }];
const BOTH_URLS = { ...NEW, peerUrls: ["http://db-2", "https://db-2"] };
const unhealthy = { health: { isHealthy: false, members: [] } };
const register = { kind: "register-final", member: "db-2" };
const registerBoth = { kind: "register-both", member: "db-2" };
const handover = { kind: "move-leader", member: "db-0", successor: "db-1" };
const [DOWN, CUT_OFF] = [{ ready: false }, { peerUrls: ["http://db-2"] }];

test.each([
  ["restarts a follower first", [OLD, OLD, OLD], {}, { do: { kind: "restart", member: "db-2" } }],
  ["waits for health", [OLD, OLD, OLD], unhealthy, { wait: { for: "health" } }],
  [
    "restarts the member that is down",
    [OLD, { ready: false }, OLD],
    { down: "db-1" },
    { do: { kind: "restart", member: "db-1" } },
  ],
  [
    "restarts no other while an updated one is down",
    [OLD, OLD, { ...NEW, ready: false }],
    { down: "db-2" },
    { wait: { for: "member-down" } },
  ],
  ["registers a final URL without a health check", [OLD, OLD, BOTH_URLS], unhealthy, { do: register }],
  [
    "does not register twice",
    [OLD, OLD, BOTH_URLS],
    { last: register },
    { wait: { for: "registration", step: register } },
  ],
  ["does not end without the member list", [NEW, NEW, NEW], { silence: "timeout" }, { wait: { for: "member-list" } }],
  [
    "does not end before the last member is healthy",
    [NEW, NEW, NEW],
    { ...unhealthy, last: { kind: "restart" } },
    { wait: { for: "health" } },
  ],
  ["goes on when a restarted member is healthy", [NEW, NEW, NEW], { last: { kind: "restart" } }, { isComplete: true }],
  [
    "waits for a restarted member",
    [NEW, NEW, NEW],
    { last: { kind: "restart" }, down: "db-2" },
    { wait: { for: "member-down" } },
  ],
  [
    "restarts nobody without the member list",
    [OLD, OLD, OLD],
    { silence: "timeout" },
    { wait: { for: "member-list" } },
  ],
  ["looks again if members answer although none was ready", [DOWN], {}, { wait: { for: "next-observation" } }],
  [
    "restarts the only member if it is down",
    [DOWN],
    { health: { isHealthy: true, members: [] } },
    { do: { kind: "restart", member: "db-0" } },
  ],
  [
    "sets the template while a member is down",
    [OLD, DOWN, OLD],
    { down: "db-1", templateSet: false },
    { do: { kind: "template" } },
  ],
  ["registers a member that is cut off without a health check", [OLD, OLD, CUT_OFF], unhealthy, { do: registerBoth }],
  [
    "does not register both URLs twice",
    [OLD, OLD, CUT_OFF],
    { last: registerBoth },
    { wait: { for: "registration", step: registerBoth } },
  ],
  [
    "registers a member that is down before its restart",
    [OLD, OLD, { ...DOWN, stage: BRIDGE }],
    { down: "db-2" },
    { do: registerBoth },
  ],
  ["repeats a handover that was undone", [OLD, NEW, NEW], { last: handover }, { do: handover }],
  ["ends when all are updated", [NEW, NEW, NEW], {}, { isComplete: true }],
])("a rolling restart %s", (_, pods, { last, templateSet = true, ...more }, decision) => {
  const members = pods.map((pod, ordinal) => ({
    name: `db-${ordinal}`,
    ordinal,
    stage: TLS,
    ready: true,
    voter: true,
    ...pod,
  }));
  const state = { members, leader: "db-0", templateSet };
  expect(decide({ state, health: { isHealthy: true, members }, ...more }, target, last)).toEqual(decision);
});
