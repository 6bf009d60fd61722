import {
  doneSteps,
  planDifference,
  planLines,
  predictedLeader,
  progressMessages,
} from "../../e2e/harness/program/plan-lines";

const PRINTED = `
Diagnostics:
  pulumi-nodejs:dynamic/etcd:Rollout (etcd):
    pass 1/2: set the member template to bridge
    pass 1/2: restart etcd-2
    pass 1/2: move leadership from etcd-1 to etcd-0; restart etcd-1
    etcd-1 leads now and is restarted last; the leader is checked again before every restart, so the order may change
    pass 2/2: restart etcd-2
    pass 1/2: restart etcd-2
`;

const STEPS = [
  "pass 1/2: set the member template to bridge",
  "pass 1/2: restart etcd-2",
  "pass 1/2: move leadership from etcd-1 to etcd-0",
  "pass 1/2: restart etcd-1",
  "pass 2/2: restart etcd-2",
];

test("reads the steps without duplicates, and the leader that a preview names", () => {
  expect(planLines(PRINTED)).toEqual(STEPS);
  expect(predictedLeader(PRINTED)).toBe("etcd-1");
  expect(predictedLeader("the leader is not known now")).toBeUndefined();
});

test("the same steps in the same order are no difference", () => {
  expect(planDifference(STEPS, [...STEPS], false)).toBeUndefined();
});

test.each([
  ["another order", [STEPS[1]!, STEPS[0]!, ...STEPS.slice(2)]],
  ["a missing step", STEPS.slice(0, -1)],
  ["an additional step", [...STEPS, "pass 2/2: restart etcd-0"]],
])("%s is a difference", (_, recorded) => {
  expect(planDifference(STEPS, recorded, false)).toMatch(/^step \d: preview printed .*, the run recorded /);
});

test("if the leader changed, order and moves may differ, but no other step", () => {
  const reordered = [STEPS[0]!, STEPS[3]!, "pass 1/2: move leadership from etcd-2 to etcd-0", STEPS[1]!, STEPS[4]!];
  expect(planDifference(STEPS, reordered, true)).toBeUndefined();
  expect(planDifference(STEPS, reordered, false)).toBeDefined();
  expect(planDifference(STEPS, reordered.slice(0, -1), true)).toBeDefined();
});

test("reads the changes of the trust bundle on the lines of other steps", () => {
  const [asked, waited] = ["ask Issuer ca for its CA", "wait until every member serves its new certificates"];
  expect(planLines(`${asked}; trust bundle: add CN=b\n${waited}; trust bundle: drop CN=a`)).toEqual([
    asked,
    "trust bundle: add CN=b",
    waited,
    "trust bundle: drop CN=a",
  ]);
});

test("reads the steps of a change of issuer", () => {
  const steps = [
    "ask ClusterIssuer internal-ca for its CA",
    "trust bundle: add CN=db internal-ca",
    "widen: set the member template to tls",
    "widen: restart etcd-0",
    "restore Certificate etcd-peer-cert",
    "reissue Certificate etcd-server-cert",
    "wait until every member serves its new certificates",
    "trust bundle: drop CN=db etcd-ca",
    "settle: restart etcd-0",
  ];
  const row = " ~  pulumi-nodejs:dynamic/etcd:Rollout etcd update; wait until every member serves its new certificates";
  const prose = "    if it is new, the members restart to trust it, and again to drop the old one";
  expect(planLines([row, prose, ...steps.map((step) => `    ${step}`)].join("\n"))).toEqual(steps);
});

test("the steps of TrustBundle come first, wherever Pulumi prints them", () => {
  const printed = ["pass 1/2: restart etcd-0", "ask Issuer etcd-ca for its CA", "trust bundle: add CN=ca"].join("\n");
  expect(planLines(printed)).toEqual([
    "ask Issuer etcd-ca for its CA",
    "trust bundle: add CN=ca",
    "pass 1/2: restart etcd-0",
  ]);
});

const PROGRESS = `Updating (stack):

 +  pulumi-nodejs:dynamic/etcd:TrustBundle etcd creating (0s) 
 +  pulumi-nodejs:dynamic/etcd:TrustBundle etcd creating (0s) ask Issuer etcd-ca for its CA
 +  pulumi-nodejs:dynamic/etcd:TrustBundle etcd created (0.77s) ask Issuer etcd-ca for its CA
 +  kubernetes:cert-manager.io/v1:Certificate etcd-peer-cert creating (0s) Skipping await logic
 ~  pulumi-nodejs:dynamic/etcd:Rollout etcd updating (0s) [diff: +settled~operation,plan,spec]
 ~  pulumi-nodejs:dynamic/etcd:Rollout etcd updating (1m1s) [diff: +settled~plan]; pass 1/1: restarting etcd-0 (1 of 1)
 ~  pulumi-nodejs:dynamic/etcd:Rollout etcd updating (4s) [diff: ~plan]; pass 1/1: restart etcd-0: serving again after 3.6 s
`;

test("reads the progress messages of an update without duplicates", () => {
  expect(progressMessages(PROGRESS)).toEqual([
    "ask Issuer etcd-ca for its CA",
    "pass 1/1: restarting etcd-0 (1 of 1)",
    "pass 1/1: restart etcd-0: serving again after 3.6 s",
  ]);
});

test("a restart that has only begun is not a completed step", () => {
  expect(doneSteps(PROGRESS)).toEqual([
    "ask Issuer etcd-ca for its CA",
    "pass 1/1: restart etcd-0: serving again after 3.6 s",
  ]);
});

test("the message of a reissued certificate may have a reason", () => {
  const message = "reissue Certificate etcd-peer-cert: it expired on Jan 1 2026";
  expect(doneSteps(` ~  pulumi-nodejs:dynamic/etcd:Rollout etcd updating (2s) [diff: ~plan]; ${message}\n`)).toEqual([
    message,
  ]);
});

test("an incomplete row is ignored", () => {
  expect(progressMessages(" ~  pulumi-nodejs:dynamic/etcd:Rollout etcd updating (4s) [diff: ~pl")).toEqual([]);
});
