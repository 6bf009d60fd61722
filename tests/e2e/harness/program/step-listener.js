// Preloaded into Pulumi's processes. It writes the steps that the package reports to a file, which step-log.ts reads.
const { subscribe } = require("node:diagnostics_channel");
const { appendFileSync } = require("node:fs");

subscribe("pulumi-etcd:steps", (line) => appendFileSync(process.env.PULUMI_ETCD_STEP_LOG, `${line}\n`));
