import { setTimeout as sleep } from "node:timers/promises";
import { makeIssuer } from "../../e2e/harness/certificates/issuers";
import { NamespaceWatch } from "../../e2e/harness/evidence/pod-watch";
import { restarts } from "../../e2e/harness/evidence/timeline";
import { underLoad } from "../../e2e/harness/operations/under-load";
import type { Scenario } from "../../e2e/harness/scenario";
import { CHANGES, FIRST_ISSUER, NEW_ISSUER, ownTlsOf, SECOND_ISSUER, TWO_PLAIN_RESTARTS, tlsOf } from "../changes";
import { lossesOf, sum } from "../harm";
import { type Lab, repeat } from "../lab";
import { waitsOf } from "../phases";
import { makePlain, restartPlainSet } from "../plain-set";
import { clusterArgs, etcdProgram } from "../programs";
import { quietChangeRow, safeWritesRow, type Timed, waitsRow } from "../report/goals";
import { DISTANCES_MS } from "../settings";
import { preview } from "./preview";

/** Long enough for the local cluster's DNS cache to forget the addresses from before the last change. */
const REST_MS = 10_000;

/** The changes without clients, like their reference: on a shared CPU, the clients' work would be measured as Pulumi's. */
export async function tls(lab: Lab): Promise<void> {
  await lab.clear();
  const plain = await plainUpdates(lab);
  lab.record(waitsRow(TWO_PLAIN_RESTARTS, plain));
  const scenario = await lab.open("tls");
  const stack = await lab.deploy(scenario, programOf(scenario, undefined));
  const series = DISTANCES_MS.flatMap((roundTripMs) =>
    CHANGES.map((change) => ({ change, roundTripMs, samples: [] as Timed[] })),
  );
  for (let round = 0; round < lab.settings.runs; round++) {
    for (const { change, roundTripMs, samples } of series) {
      stack.program = programOf(scenario, change.after);
      samples.push(await timed(scenario, () => stack.up(roundTripMs)));
      lab.record(quietChangeRow(change.title, roundTripMs, samples, plain));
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

function programOf(scenario: Scenario, issuer: string | undefined): string {
  return etcdProgram(clusterArgs(scenario, ownTlsOf(issuer)));
}

/** Kubernetes restarts the pods of the same program, twice for each run. */
async function plainUpdates(lab: Lab): Promise<Timed[]> {
  const scenario = await lab.open("restart");
  await lab.deploy(scenario, programOf(scenario, FIRST_ISSUER));
  await makePlain(scenario);
  const twice = async (): Promise<{ ms: number }> => ({
    ms: (await restartPlainSet(scenario)).ms + (await restartPlainSet(scenario)).ms,
  });
  const samples = await repeat(lab.settings.runs, () => timed(scenario, twice));
  await lab.close(scenario);
  return samples;
}

async function timed(scenario: Scenario, run: () => Promise<{ ms: number }>): Promise<Timed> {
  await sleep(REST_MS);
  const watch = new NamespaceWatch(scenario.kube, scenario.namespace);
  await watch.start();
  const startedAt = Date.now();
  const { ms } = await run().finally(() => watch.stop());
  if (watch.gap) throw new Error(`events of pods may be missing: ${watch.gap}`);
  return { ms, phases: waitsOf(restarts(watch.pods), startedAt, ms) };
}
