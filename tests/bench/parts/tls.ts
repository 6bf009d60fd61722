import { makeIssuer } from "../../e2e/harness/certificates/issuers";
import { NamespaceWatch } from "../../e2e/harness/evidence/pod-watch";
import { type PodEvent, passes, restarts } from "../../e2e/harness/evidence/timeline";
import { underLoad } from "../../e2e/harness/operations/under-load";
import { CHANGES, type Change, FIRST_ISSUER, NEW_ISSUER, SECOND_ISSUER, tlsOf } from "../changes";
import { lossesOf, sum } from "../harm";
import { type Lab, repeat } from "../lab";
import { applyPlainSet, restartPlainSet } from "../plain-set";
import { clusterArgs, etcdProgram } from "../programs";
import { farChangeRow, medianMs, nearChangeRow, safeWritesRow } from "../report/goals";
import type { Sample, Stack } from "../stack";
import { preview } from "./preview";

type Timed = Sample & { pods: PodEvent[] };

export async function tls(lab: Lab): Promise<void> {
  const floor = await lab.floor();
  const floorMs = medianMs(await repeat(lab.settings.runs, () => floor.up()));
  const passMs = await plainPassMs(lab);
  const scenario = await lab.open("tls");
  await makeIssuer(scenario.kube, scenario.namespace, SECOND_ISSUER);
  const stack = await lab.deploy(scenario, etcdProgram(clusterArgs(scenario)));
  const series = CHANGES.map((change) => ({ change, near: [] as Timed[], distant: [] as Timed[] }));
  for (let round = 0; round < lab.settings.runs; round++) {
    for (const { change, near } of series) {
      const changed = await timed(stack, change, 0);
      near.push(changed);
      lab.record(nearChangeRow(change.title, near, { passes: passes(restarts(changed.pods)).length, passMs, floorMs }));
    }
    for (const { change, near, distant } of series) {
      distant.push(await timed(stack, change, 100));
      lab.record(farChangeRow(change.title, distant, near));
    }
  }
  await lab.close(scenario);
}

export async function far(lab: Lab): Promise<void> {
  await preview(lab, [300]);
  const stack = await lab.cluster();
  await makeIssuer(stack.scenario.kube, stack.scenario.namespace, SECOND_ISSUER);
  stack.program = etcdProgram(clusterArgs(stack.scenario, tlsOf(NEW_ISSUER.after)));
  const load = { ...NEW_ISSUER, keepsStreams: true };
  const changed = await underLoad(stack.scenario, "far", load, () => stack.upBesideClients(300));
  const failed = sum(changed.writers.map((writer) => writer.failed));
  lab.record(safeWritesRow(NEW_ISSUER.title, { ...changed, ...lossesOf(changed) }, changed.lost.length, failed));
}

async function plainPassMs(lab: Lab): Promise<number> {
  const scenario = await lab.open("restart");
  await applyPlainSet(scenario, FIRST_ISSUER);
  await scenario.membersUp();
  const samples = await repeat(lab.settings.runs, () => restartPlainSet(scenario));
  await lab.close(scenario);
  return medianMs(samples);
}

/** Without clients, like its references: on a shared CPU, their work would be measured as Pulumi's. */
async function timed(stack: Stack, change: Change, roundTripMs: number): Promise<Timed> {
  const { scenario } = stack;
  stack.program = etcdProgram(clusterArgs(scenario, tlsOf(change.after)));
  const watch = new NamespaceWatch(scenario.kube, scenario.namespace);
  await watch.start();
  const sample = await stack.up(roundTripMs).finally(() => watch.stop());
  if (watch.gap) throw new Error(`events of pods may be missing: ${watch.gap}`);
  return { ...sample, pods: watch.pods };
}
