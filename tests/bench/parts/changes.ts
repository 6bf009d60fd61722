import { endpointsOf, parseSpec } from "../../../config";
import { setDnsCache } from "../../e2e/harness/cluster/dns-cache";
import { OVER_TLS } from "../../e2e/harness/operations/change";
import { ADD, type Change, NEW_ISSUER, ownTlsOf, REMOVE, ROTATE, UNCACHED, WITH_PODS, withPeers } from "../changes";
import type { Lab } from "../lab";
import { clusterArgs, ownIssuer } from "../programs";
import { cachedChangeRow, changeRow, type Loaded } from "../report/goals";
import { ServedCluster, STABLE_PEERS } from "../served";
import { rotating } from "./rotate";

/** The four changes of TLS. */
export async function changes(lab: Lab): Promise<void> {
  await allChanges(lab, await ServedCluster.create(lab, "changes"), (title) => title);
  await lab.clear();
}

/** The same with `service.stablePeers`. Adding TLS, which also changes the peer URLs, is repeated without a cache. */
export async function peers(lab: Lab): Promise<void> {
  const cluster = await ServedCluster.create(lab, "peers", STABLE_PEERS);
  const cached = (await allChanges(lab, cluster, withPeers)).get(ADD)!;
  await setDnsCache(0);
  await lab.series(
    async (run) => {
      if (run > 0) await measure(cluster, REMOVE, run);
      return measure(cluster, ADD, run);
    },
    (uncached) => [changeRow(UNCACHED, uncached), cachedChangeRow(withPeers(ADD.title), cached, uncached)],
  );
  await lab.clear();
}

/** A change of the CA for clients that also name the pods, as `endpoints` does without `service.stableEndpoints`. */
export async function pods(lab: Lab): Promise<void> {
  const tls = ownIssuer(1);
  const cluster = await ServedCluster.create(lab, "pods", { tls, service: { stableEndpoints: false } });
  const load = { ...OVER_TLS, urls: endpointsOf(parseSpec(clusterArgs(cluster.stack.scenario, tls)).spec) };
  await lab.series(
    (run) => cluster.measure(load, { tls: ownIssuer(run + 2) }),
    (samples) => [changeRow(WITH_PODS, samples)],
  );
  await lab.clear();
}

async function allChanges(
  lab: Lab,
  cluster: ServedCluster,
  titled: (title: string) => string,
): Promise<Map<Change, Loaded[]>> {
  const series = new Map([ADD, NEW_ISSUER, ROTATE, REMOVE].map((change) => [change, [] as Loaded[]]));
  for (let run = 0; run < lab.settings.runs; run++) {
    for (const [change, samples] of series) {
      samples.push(await measure(cluster, change, run));
      lab.record(changeRow(titled(change.title), samples));
    }
  }
  return series;
}

function measure(cluster: ServedCluster, change: Change, run: number): Promise<Loaded> {
  const tls = ownTlsOf(change.after);
  if (change !== ROTATE) return cluster.measure(change, { tls });
  return rotating(cluster.stack.scenario, () => cluster.measure(change, { tls: { ...tls, rotate: `run-${run}` } }));
}
