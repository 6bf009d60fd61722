import { displayText, restartingText } from "../../../../rollout/plan";
import {
  doneSteps,
  planDifference,
  planLines,
  predictedLeader,
  progressMessages,
} from "../../../e2e/harness/program/plan-lines";

const PRINTED = `
Diagnostics:
  pulumi-nodejs:dynamic/etcd:Rollout (etcd):
    Steps:
      Rolling restart 1 of 2: members accept both plaintext and TLS
        etcd-2, then etcd-1 (the leader; hands over to etcd-0)
      Rolling restart 2 of 2: members accept only TLS
        etcd-2
        the peer URL of each changes to https
    Notes:
      etcd-1 leads now and is restarted last; the order changes if another member takes over
`;

const STEPS = [
  "pass 1/2: restart etcd-2",
  "pass 1/2: move leadership from etcd-1 to etcd-0",
  "pass 1/2: restart etcd-1",
  "pass 2/2: restart etcd-2",
  "pass 2/2: register the peer URL of etcd-2: https",
];
const PLANNED = planLines(PRINTED);

test("reads the leader that a preview names", () => {
  expect(predictedLeader(PRINTED)).toBe("etcd-1");
  expect(predictedLeader("the leader is not known now")).toBeUndefined();
});

test("the same steps in the same order are no difference", () => {
  expect(planDifference(PLANNED, [...STEPS], false)).toBeUndefined();
});

test.each([
  ["another order", [STEPS[1]!, STEPS[0]!, ...STEPS.slice(2)]],
  ["a missing step", STEPS.slice(0, -1)],
  ["an additional step", [...STEPS, "pass 2/2: restart etcd-0"]],
])("%s is a difference", (_, recorded) => {
  expect(planDifference(PLANNED, recorded, false)).toMatch(/^step \d: preview printed .*, the run recorded /);
});

test("if the leader changed, order and moves may differ, but no other step", () => {
  const reordered = [STEPS[2]!, "pass 1/2: move leadership from etcd-2 to etcd-0", STEPS[0]!, ...STEPS.slice(3)];
  expect(planDifference(PLANNED, reordered, true)).toBeUndefined();
  expect(planDifference(PLANNED, reordered, false)).toBeDefined();
  expect(planDifference(PLANNED, reordered.slice(0, -1), true)).toBeDefined();
});

const ASK = displayText({ kind: "ask-issuer", issuer: { kind: "Issuer", name: "etcd-ca" } });
const BEGUN = restartingText("etcd-0", 1, 1, 1);
const DONE = `${displayText({ during: "rolling-restart", rolling: { to: {} }, kind: "restart", member: "etcd-0" }, 1)}: serving again after 3.6 s`;
const PROGRESS = `Updating (stack):

 +  pulumi-nodejs:dynamic/etcd:TrustBundle etcd creating (0s) 
 +  pulumi-nodejs:dynamic/etcd:TrustBundle etcd creating (0s) ${ASK}
 +  pulumi-nodejs:dynamic/etcd:TrustBundle etcd created (0.77s) ${ASK}
 +  kubernetes:cert-manager.io/v1:Certificate etcd-peer-cert creating (0s) Skipping await logic
 ~  pulumi-nodejs:dynamic/etcd:Rollout etcd updating (0s) [diff: +settled~operation,plan,spec]
 ~  pulumi-nodejs:dynamic/etcd:Rollout etcd updating (1m1s) [diff: +settled~plan]; ${BEGUN}
 ~  pulumi-nodejs:dynamic/etcd:Rollout etcd updating (4s) [diff: ~plan]; ${DONE}
`;

test("reads the progress messages of an update without duplicates", () => {
  expect(progressMessages(PROGRESS)).toEqual([ASK, BEGUN, DONE]);
});

test("a restart that has only begun is not a completed step", () => {
  expect(doneSteps(PROGRESS)).toEqual([
    "ask Issuer etcd-ca for its CA",
    "rolling restart 1: restart etcd-0: serving again after 3.6 s",
  ]);
});

test("the message of a reissued certificate may have a reason", () => {
  const message = `${displayText({ kind: "reissue", certificate: "etcd-peer-cert" })}: it has expired`;
  expect(doneSteps(` ~  pulumi-nodejs:dynamic/etcd:Rollout etcd updating (2s) [diff: ~plan]; ${message}\n`)).toEqual([
    "reissue Certificate etcd-peer-cert: it has expired",
  ]);
});

test("an incomplete row is ignored", () => {
  expect(progressMessages(" ~  pulumi-nodejs:dynamic/etcd:Rollout etcd updating (4s) [diff: ~pl")).toEqual([]);
});
