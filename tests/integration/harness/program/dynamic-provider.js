// Stands for Pulumi's provider process. It reports a plan and its steps with the compiled
// package, and prints the messages that Pulumi would get.
const { Journal } = require("../../../../dist/engine/cluster");
const { stepLines } = require("../../../../dist/engine/plan");
const { EngineReport } = require("../../../../dist/components/providers/report");

function log(message) {
  console.log(message);
  return message;
}

const reportOf = (urn) => Object.assign(new EngineReport(urn), { log });
const report = reportOf("Rollout");
const members = ["etcd-2", "etcd-1"];
const restarts = ["trust-new-ca", "drop-old-ca"].map((reason) => {
  const rolling = { reason, number: 1, of: 1, to: { peer: "tls", client: "tls" } };
  const purposes = [{ kind: reason }];
  return members.map((member) => ({ during: "rolling-restart", rolling, kind: "restart", member, purposes }));
});
const defragment = { during: "maintenance", kind: "defragment", member: "etcd-0" };

const planned = [...restarts.flat(), defragment];
report.plan(["Steps:", ...stepLines(planned).map((line) => `  ${line}`)], planned);
const users = [{ during: "users", kind: "add-user", user: "shop", password: "s3cret" }];
reportOf("Authentication").plan(stepLines(users), users);

const journal = new Journal({ report, clock: { now: Date.now, monotonic: Date.now } }, {});
for (const steps of restarts) {
  journal.beginRollingRestart(steps[0].rolling, members);
  steps.forEach((step, index) => {
    journal.beginRestart(step, index + 1, members.length);
    report.progress("waiting for something that is no step");
    journal.note(step, "RestartEtcdPods", "serving again");
  });
}
journal.begin(defragment);
journal.note(defragment, "Successful", "a result that does not fit on a line ".repeat(4).trim());
