// Preloaded into Pulumi's processes. It writes the steps that the package reports to a file, which step-log.ts reads.
const { subscribe } = require("node:diagnostics_channel");
const { appendFileSync } = require("node:fs");

/** The steps of a rolling restart share one object, which JSON cannot express. So they get its number. */
function counted(steps) {
  const restarts = [...new Set(steps.flatMap(({ kind, rolling }) => (kind === "restart" ? rolling : [])))];
  return steps.map((step) => ({ ...step, count: restarts.indexOf(step.rolling) + 1 || undefined }));
}

function entryOf({ plan, progress }) {
  if (plan) return { plan: { ...plan, steps: counted(plan.steps) } };
  if (!progress) return { isWatching: true };
  const { step, place, ...others } = progress;
  return { progress: { ...step, ...others, turn: place?.turn } };
}

subscribe("pulumi-etcd:steps", (message) => {
  const line = JSON.stringify(entryOf(message), (key, value) => (key === "password" ? undefined : value));
  appendFileSync(process.env.PULUMI_ETCD_STEP_LOG, `${line}\n`);
});
