import { TLS } from "../../../../manifests";
import { decide } from "../../../../rollout/restarts/decide";

const target = { to: TLS, hash: "new", peerUrl: (ordinal, scheme) => `${scheme}://db-${ordinal}` };
const [OLD, NEW] = [{}, { templateHash: "new" }];
const BOTH_URLS = { ...NEW, peerUrls: ["http://db-2", "https://db-2"] };
const unhealthy = { health: { isHealthy: false, members: [] } };
const register = { kind: "register-final", member: "db-2" };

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
  ["ends when all are updated", [NEW, NEW, NEW], {}, { isComplete: true }],
])("a rolling restart %s", (_, pods, { last, ...more }, decision) => {
  const members = pods.map((pod, ordinal) => ({
    name: `db-${ordinal}`,
    ordinal,
    stage: TLS,
    ready: true,
    voter: true,
    ...pod,
  }));
  const state = { members, leader: "db-0", templateSet: true };
  expect(decide({ state, health: { isHealthy: true, members }, ...more }, target, last)).toEqual(decision);
});
