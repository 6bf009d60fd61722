import { parseSpec } from "../../../config";
import { probes } from "../../../manifests/probes";
import { expectProblem, problemsOf } from "../config/problems-of";

const pod = { liveness: "leader" };
const probeOf = (config = {}) => probes(parseSpec({ pod, ...config }).spec).livenessProbe as Record<string, number>;

describe("the liveness probe that needs a leader", () => {
  test("ignores alarms, ends a member that is cut off within 30 s, and lets one defragment for two minutes", () => {
    const { httpGet, periodSeconds, timeoutSeconds, failureThreshold, terminationGracePeriodSeconds } = probeOf();
    expect(httpGet).toMatchObject({ path: "/health?exclude=NOSPACE&exclude=CORRUPT" });
    expect(timeoutSeconds + failureThreshold * periodSeconds + terminationGracePeriodSeconds).toBeLessThan(30);
    expect(failureThreshold * Math.min(7, timeoutSeconds)).toBeGreaterThan(120);
  });

  test.each([{ settings: { electionTimeout: "10s" } }, { extraArgs: { "election-timeout": "10000" } }])(
    "outlasts an election with %j",
    (config) => expect(probeOf(config)).toMatchObject({ periodSeconds: 1, failureThreshold: 60 }),
  );

  test("is refused only for two members", () => {
    expectProblem(problemsOf({ pod, replicas: 2 }), "etcd:pod.liveness", /would restart both/);
    expect([1, 3, 4].flatMap((replicas) => problemsOf({ pod, replicas }))).toEqual([]);
  });
});
