import { chmodSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Project } from "./project";

/**
 * The policy pack of examples/policy, as an executable that the CLI starts itself. The language host of the tests cannot
 * start policy packs.
 */
export function policyPack(project: Project): string {
  const path = join(project.example("policy").folder, "start");
  const program = "../node_modules/@pulumi/pulumi/cmd/run-policy-pack";
  writeFileSync(path, `#!/bin/sh\ncd "$(dirname "$0")" && exec node ${program} "$@" .\n`);
  chmodSync(path, 0o755);
  return path;
}
