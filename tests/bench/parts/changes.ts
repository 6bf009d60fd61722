import { setTimeout as sleep } from "node:timers/promises";
import { endpointsOf, parseSpec } from "../../../config";
import { makeIssuer } from "../../e2e/harness/certificates/issuers";
import { setDnsCache } from "../../e2e/harness/cluster/dns-cache";
import { restarts } from "../../e2e/harness/evidence/timeline";
import { OVER_TLS } from "../../e2e/harness/operations/change";
import { type Load, underLoad } from "../../e2e/harness/operations/under-load";
import type { Scenario } from "../../e2e/harness/scenario";
import {
  ADD,
  FIRST_ISSUER,
  NEW_ISSUER,
  PLAIN_RESTART,
  REMOVE,
  ROTATE,
  SECOND_ISSUER,
  tlsOf,
  WITH_PODS,
} from "../changes";
import { harmOf } from "../harm";
import { type Lab, repeat } from "../lab";
import { applyPlainSet, restartPlainSet } from "../plain-set";
import { clusterArgs, etcdProgram } from "../programs";
import { changeRow, type Loaded, loadedRow } from "../report/goals";
import { DNS_CACHE_SECONDS, USERS_ROUND_TRIP_MS } from "../settings";
import { rotating } from "./rotate";

/** The changes of TLS as users run them: from afar, behind a DNS cache, while clients write. */
export async function changes(lab: Lab): Promise<void> {
  const scenario = await alone(lab, "changes");
  await makeIssuer(scenario.kube, scenario.namespace, SECOND_ISSUER);
  const argsWith = (tls?) => ({ ...clusterArgs(scenario, tls), service: { stableEndpoints: true } });
  const urls = endpointsOf(parseSpec(argsWith()).spec);
  const stack = await lab.deploy(scenario, etcdProgram(argsWith()));
  // kube-proxy has yet to learn of the new members.
  await sleep(3000);
  const series = [ADD, NEW_ISSUER, ROTATE, REMOVE].map((change) => ({ change, samples: [] as Loaded[] }));
  for (let run = 0; run < lab.settings.runs; run++) {
    for (const { change, samples } of series) {
      const name = `${change.name}-${run}`;
      const tls = tlsOf(change.after);
      stack.program = etcdProgram(argsWith(change === ROTATE ? { ...tls, rotate: name } : tls));
      const measure = () =>
        loaded(scenario, name, { ...change, urls }, () => stack.upBesideClients(USERS_ROUND_TRIP_MS));
      samples.push(await (change === ROTATE ? rotating(scenario, measure) : measure()));
      lab.record(changeRow(change.title, samples));
    }
  }
  await lab.close(scenario);
}

/** The same change of the CA for clients that also name the pods, as `endpoints` does by default. */
export async function pods(lab: Lab): Promise<void> {
  const scenario = await alone(lab, "pods");
  await makeIssuer(scenario.kube, scenario.namespace, SECOND_ISSUER);
  const argsWith = (issuer: string) => clusterArgs(scenario, tlsOf(issuer));
  const stack = await lab.deploy(scenario, etcdProgram(argsWith(FIRST_ISSUER)));
  const load = { ...OVER_TLS, urls: endpointsOf(parseSpec(argsWith(FIRST_ISSUER)).spec) };
  const samples = await repeat(lab.settings.runs, (run) => {
    stack.program = etcdProgram(argsWith(run % 2 ? FIRST_ISSUER : SECOND_ISSUER));
    return loaded(scenario, `pods-${run}`, load, () => stack.upBesideClients(USERS_ROUND_TRIP_MS));
  });
  lab.record(changeRow(WITH_PODS, samples));
  await lab.close(scenario);
}

/** What the changes are compared with: Kubernetes restarts the same pods, under the same load. */
export async function restart(lab: Lab): Promise<void> {
  const scenario = await alone(lab, "restart");
  await applyPlainSet(scenario, FIRST_ISSUER);
  await scenario.membersUp();
  // Kubernetes is done before the members can resolve each other again.
  const expiry = () => sleep(DNS_CACHE_SECONDS * 1000);
  await expiry();
  const samples = await repeat(lab.settings.runs, (run) =>
    loaded(scenario, `restart-${run}`, { ...OVER_TLS, urls: [`https://${scenario.service.address}`] }, () =>
      restartPlainSet(scenario).finally(expiry),
    ),
  );
  lab.record(loadedRow(PLAIN_RESTART, samples));
  await lab.close(scenario);
}

async function alone(lab: Lab, name: string): Promise<Scenario> {
  await lab.clear();
  await setDnsCache(DNS_CACHE_SECONDS);
  return lab.open(name);
}

async function loaded(
  scenario: Scenario,
  name: string,
  load: Load,
  run: () => Promise<{ ms: number }>,
): Promise<Loaded> {
  const { ms, gap, pods, lost, writers } = await underLoad(scenario, name, load, run);
  if (gap) throw new Error(`events of pods may be missing: ${gap}`);
  return { ms, restarts: restarts(pods).length, lost: lost.length, ...harmOf(writers) };
}
