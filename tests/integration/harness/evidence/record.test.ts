import { type Recorded, recordedBetween } from "../../../e2e/harness/evidence/record";

const at = (time: string, steps: string[]): Recorded => ({
  steps,

  restarts: steps.map((step) => ({ member: step, pass: "pass 1/1", durationMs: 900, wasLeader: false })),
  conditions: [{ type: "Successful", lastTransitionTime: time }],
});

test("the steps of TrustBundle count once, although Rollout has them, too", () => {
  const after = {
    Rollout: at("12:01", ["widen: restart etcd-0", "settle: restart etcd-0"]),
    TrustBundle: at("12:00", ["widen: restart etcd-0"]),
  };
  const { steps, restarts } = recordedBetween({}, after);
  expect(steps).toEqual(["widen: restart etcd-0", "settle: restart etcd-0"]);

  expect(restarts).toHaveLength(2);
});

test("the record of an earlier update is ignored", () => {
  const trust = at("12:00", ["ask Issuer a for its CA"]);
  const before = { TrustBundle: trust, Rollout: at("12:01", []) };
  const after = { TrustBundle: trust, Rollout: at("12:30", ["reissue Certificate etcd-server-cert"]) };
  expect(recordedBetween(before, after).steps).toEqual(["reissue Certificate etcd-server-cert"]);
});

test("the same steps count again if the conditions have a new time", () => {
  const before = { Rollout: at("12:00", ["pass 1/1: restart etcd-0"]) };
  const after = { Rollout: at("12:30", ["pass 1/1: restart etcd-0"]) };
  expect(recordedBetween(before, after).steps).toHaveLength(1);
});
