import { relative } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { runError } from "../arguments/run-error";
import { FIXED_SDK, loggingSdks } from "./logging-sdks";

/** With the Automation API, several runs share one process. */
const watched = new WeakSet<pulumi.Resource>();

/**
 * Refuses a copy of the SDK that logs secrets: now, and before each later resource of the run, because a program can
 * load a package at any time. The range in package.json is not enough: npm installs our copy next to an older one.
 *
 * @throws RunError
 */
export function refuseOldSdks(): void {
  refuseLoaded();
  const run = pulumi.runtime.getStackResource();
  if (!run || watched.has(run)) return;
  watched.add(run);
  pulumi.runtime.registerStackTransformation(() => void refuseLoaded());
}

function refuseLoaded(): void {
  const lines = loggingSdks().map(
    ({ folder, version }) =>
      `${relative(process.cwd(), folder)} = ${version}: must be ${FIXED_SDK} or later, because this release writes the stack's secrets to logs in plaintext`,
  );
  if (lines.length === 0) return;
  const fix =
    "Upgrade every copy with `npm install @pulumi/pulumi@latest && npm update @pulumi/pulumi`. If one stays, or if you have kept such logs, see docs/security.md#secrets-in-logs";
  throw runError([...lines, fix].join("\n"));
}
