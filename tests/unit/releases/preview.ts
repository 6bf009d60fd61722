import * as pulumi from "@pulumi/pulumi";
import { fromWire, toWire } from "../../../components/state/wire";
import { Deployment } from "../../simulation/world/pulumi";

/**
 * Runs a program on Pulumi's mocks. The dynamic resources of its cluster `db` are previewed by their real providers, on
 * the simulated cluster of a scenario; all others return their inputs. Returns inputs by `Kind name`.
 */
export async function previewProgram(program, { faults, state }) {
  return faults.run(async (ports) => {
    const run = new Deployment(ports, state.dynamic, true);
    const declared = {};
    const failures = [];
    const newResource = async ({ type, name, inputs }) => {
      const kind = type.split(":").at(-1);
      const fields = fromWire(inputs);
      declared[`${kind} ${name}`] = fields;
      if (!type.includes(":dynamic/") || !name.startsWith("db")) return { id: name, state: inputs };
      const outputs = await run
        .declare(kind[0].toLowerCase() + kind.slice(1), fields, name.slice("db-".length))
        .catch((error) => {
          failures.push(error);
          return fields;
        });
      return { id: name, state: toWire(outputs) };
    };
    await pulumi.runtime.setMocks({ newResource, call: () => ({}) }, "etcd", "test", true, "organization");
    const outputs = {};
    await pulumi.runtime.runInPulumiStack(async () => Object.assign(outputs, program()));
    await pulumi.runtime.waitForRPCs();
    if (failures.length > 0) throw failures[0];
    return { declared, outputs, warnings: run.warnings, rollout: run.changed.get("rollout") };
  });
}
