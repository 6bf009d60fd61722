import { readFileSync } from "node:fs";
import { descendants } from "../../e2e/harness/program/processes";
import type { Scenario } from "../../e2e/harness/scenario";
import { sum } from "../harm";
import { type Lab, repeat } from "../lab";
import { clusterArgs, etcdProgram, tlsFrom } from "../programs";
import { fiftyRow, tenRow } from "../report/goals";

export async function clusters(lab: Lab): Promise<void> {
  const one = await lab.cluster();
  const scenario = await lab.open("ten");
  const ten = await lab.deploy(scenario, many(scenario, 10));
  const turns = await repeat(lab.settings.runs, async () => ({ ours: await ten.preview(), one: await one.preview() }));
  lab.record(tenRow(turns));
  await lab.close(scenario);
}

export async function fifty(lab: Lab): Promise<void> {
  const scenario = await lab.open("fifty", 1);
  const stack = await lab.deploy(scenario, many(scenario, 10));
  const ten = await repeat(lab.settings.runs, () => stack.preview());
  stack.program = many(scenario, 50);
  await stack.up();
  // Sampling takes CPU time, so it has a preview of its own.
  const peakMiB = await peakMemory(() => stack.preview());
  lab.record(fiftyRow(await repeat(lab.settings.runs, () => stack.preview()), ten, peakMiB));
  await lab.close(scenario);
}

function many(scenario: Scenario, count: number): string {
  // Small enough for fifty to fit on one node.
  const small = { storage: { size: "256Mi" }, resources: { requests: { cpu: "10m", memory: "64Mi" } } };
  const args = { ...clusterArgs(scenario, tlsFrom(scenario.issuerName)), ...small };
  return etcdProgram(...Array.from({ length: count }, (_, index) => ({ ...args, name: `etcd${index}` })));
}

async function peakMemory(run: () => Promise<unknown>): Promise<number> {
  let peakKiB = 0;
  const timer = setInterval(() => {
    peakKiB = Math.max(peakKiB, sum(descendants(process.pid).map(({ pid }) => proportionalKiB(pid))));
  }, 250);
  await run().finally(() => clearInterval(timer));
  if (peakKiB === 0) throw new Error("/proc does not tell the memory of Pulumi's processes");
  return Math.ceil(peakKiB / 1024);
}

function proportionalKiB(pid: number): number {
  try {
    return Number(/^Pss:\s+(\d+)/m.exec(readFileSync(`/proc/${pid}/smaps_rollup`, "utf8"))?.[1] ?? 0);
  } catch {
    // The process has ended.
    return 0;
  }
}
